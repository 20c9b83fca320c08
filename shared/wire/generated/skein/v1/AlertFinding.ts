// Original file: proto/alert_records.proto


export interface AlertFinding {
  'isCritical'?: (boolean);
  'check'?: (string);
  'node'?: (string);
  'problem'?: (string);
  'commands'?: (string)[];
}

export interface AlertFinding__Output {
  'isCritical': (boolean);
  'check': (string);
  'node': (string);
  'problem': (string);
  'commands': (string)[];
}
