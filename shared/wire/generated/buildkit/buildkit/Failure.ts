// Original file: proto/buildkit/buildkit.proto


export interface Failure {
  'message'?: (string);
}

export interface Failure__Output {
  'message': (string);
}
