// Original file: proto/objects.proto


export interface ImageVolume {
  'serviceId'?: (string);
  'target'?: (string);
}

export interface ImageVolume__Output {
  'serviceId': (string);
  'target': (string);
}
