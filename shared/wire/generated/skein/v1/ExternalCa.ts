// Original file: proto/specs.proto


export interface ExternalCa {
  'url'?: (string);
  'caCertPem'?: (string);
}

export interface ExternalCa__Output {
  'url': (string);
  'caCertPem': (string);
}
