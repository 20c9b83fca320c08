// Original file: proto/objects.proto


export interface AcmeKeys {
  'dns'?: (string);
  'binding'?: (string);
  '_dns'?: "dns";
  '_binding'?: "binding";
}

export interface AcmeKeys__Output {
  'dns'?: (string);
  'binding'?: (string);
  '_dns'?: "dns";
  '_binding'?: "binding";
}
