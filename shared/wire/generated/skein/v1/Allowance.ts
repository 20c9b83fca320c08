// Original file: proto/access_records.proto


export interface Allowance {
  'stack'?: (string);
  'kind'?: (string);
  'value'?: (string);
}

export interface Allowance__Output {
  'stack': (string);
  'kind': (string);
  'value': (string);
}
