// Original file: proto/dispatcher.proto


export interface EntryCertificate {
  'host'?: (string);
  'pem'?: (string);
}

export interface EntryCertificate__Output {
  'host': (string);
  'pem': (string);
}
