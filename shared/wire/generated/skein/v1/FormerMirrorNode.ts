// Original file: proto/objects.proto


export interface FormerMirrorNode {
  'nodeId'?: (string);
  'hostname'?: (string);
  'keepsFiles'?: (boolean);
}

export interface FormerMirrorNode__Output {
  'nodeId': (string);
  'hostname': (string);
  'keepsFiles': (boolean);
}
