// Original file: proto/objects.proto


export interface LostNode {
  'nodeId'?: (string);
  'hostname'?: (string);
  'labels'?: ({[key: string]: string});
}

export interface LostNode__Output {
  'nodeId': (string);
  'hostname': (string);
  'labels': ({[key: string]: string});
}
