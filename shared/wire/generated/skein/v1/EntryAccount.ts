// Original file: proto/dispatcher.proto


export interface EntryAccount {
  'thumbprint'?: (string);
}

export interface EntryAccount__Output {
  'thumbprint': (string);
}
