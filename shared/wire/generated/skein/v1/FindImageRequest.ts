// Original file: proto/images.proto


export interface FindImageRequest {
  'name'?: (string);
}

export interface FindImageRequest__Output {
  'name': (string);
}
