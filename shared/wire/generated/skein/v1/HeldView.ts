// Original file: proto/dispatcher.proto


export interface HeldView {
  'networkId'?: (string);
  'digest'?: (string);
}

export interface HeldView__Output {
  'networkId': (string);
  'digest': (string);
}
