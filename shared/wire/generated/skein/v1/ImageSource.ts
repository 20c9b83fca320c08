// Original file: proto/images.proto


export interface ImageSource {
  'nodeId'?: (string);
  'hostname'?: (string);
  'relay'?: (string);
}

export interface ImageSource__Output {
  'nodeId': (string);
  'hostname': (string);
  'relay': (string);
}
