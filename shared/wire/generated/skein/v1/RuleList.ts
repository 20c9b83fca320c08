// Original file: proto/dispatcher.proto


export interface RuleList {
  'values'?: (string)[];
}

export interface RuleList__Output {
  'values': (string)[];
}
