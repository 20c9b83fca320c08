// Original file: proto/images.proto


export interface WantedImage {
  'name'?: (string);
  'pinnedId'?: (string);
}

export interface WantedImage__Output {
  'name': (string);
  'pinnedId': (string);
}
