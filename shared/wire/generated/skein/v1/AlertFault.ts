// Original file: proto/alert_records.proto


export interface AlertFault {
  'id'?: (string);
  'witnesses'?: (string)[];
}

export interface AlertFault__Output {
  'id': (string);
  'witnesses': (string)[];
}
