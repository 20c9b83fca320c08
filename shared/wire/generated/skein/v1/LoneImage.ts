// Original file: proto/images.proto


export interface LoneImage {
  'name'?: (string);
  'service'?: (string);
  'hostname'?: (string);
  'obstacle'?: (string);
}

export interface LoneImage__Output {
  'name': (string);
  'service': (string);
  'hostname': (string);
  'obstacle': (string);
}
