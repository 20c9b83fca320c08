// Original file: proto/images.proto


export interface LoneImage {
  'name'?: (string);
  'service'?: (string);
  'hostname'?: (string);
  'obstacle'?: (string);
  'command'?: (string);
  'isForHolder'?: (boolean);
}

export interface LoneImage__Output {
  'name': (string);
  'service': (string);
  'hostname': (string);
  'obstacle': (string);
  'command': (string);
  'isForHolder': (boolean);
}
