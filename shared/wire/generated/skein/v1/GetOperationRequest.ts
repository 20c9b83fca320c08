// Original file: proto/operations.proto


export interface GetOperationRequest {
  'ref'?: (string);
  'after'?: (string);
}

export interface GetOperationRequest__Output {
  'ref': (string);
  'after': (string);
}
