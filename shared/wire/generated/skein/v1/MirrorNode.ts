// Original file: proto/objects.proto


export interface MirrorNode {
  'nodeId'?: (string);
  'hostname'?: (string);
}

export interface MirrorNode__Output {
  'nodeId': (string);
  'hostname': (string);
}
