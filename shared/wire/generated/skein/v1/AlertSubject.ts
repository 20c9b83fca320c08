// Original file: proto/alert_records.proto


export interface AlertSubject {
  'kind'?: (string);
  'name'?: (string);
}

export interface AlertSubject__Output {
  'kind': (string);
  'name': (string);
}
