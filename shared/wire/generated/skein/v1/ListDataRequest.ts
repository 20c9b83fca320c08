// Original file: proto/data.proto


export interface ListDataRequest {
  'node'?: (string);
}

export interface ListDataRequest__Output {
  'node': (string);
}
