// Original file: proto/operations.proto


export interface CancelOperationRequest {
  'ref'?: (string);
  'author'?: (string);
}

export interface CancelOperationRequest__Output {
  'ref': (string);
  'author': (string);
}
