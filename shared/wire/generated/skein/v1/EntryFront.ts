// Original file: proto/dispatcher.proto


export interface EntryFront {
  'trusted'?: (string)[];
  'speaksProxyProtocol'?: (boolean);
}

export interface EntryFront__Output {
  'trusted': (string)[];
  'speaksProxyProtocol': (boolean);
}
