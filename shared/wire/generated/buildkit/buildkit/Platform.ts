// Original file: proto/buildkit/buildkit.proto


export interface Platform {
  'architecture'?: (string);
  'os'?: (string);
  'variant'?: (string);
}

export interface Platform__Output {
  'architecture': (string);
  'os': (string);
  'variant': (string);
}
