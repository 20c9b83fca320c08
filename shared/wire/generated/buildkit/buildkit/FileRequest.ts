// Original file: proto/buildkit/buildkit.proto


export interface FileRequest {
  'reference'?: (string);
  'path'?: (string);
}

export interface FileRequest__Output {
  'reference': (string);
  'path': (string);
}
