// Original file: proto/dispatcher.proto


export interface RuleHeader {
  'name'?: (string);
  'value'?: (string);
}

export interface RuleHeader__Output {
  'name': (string);
  'value': (string);
}
