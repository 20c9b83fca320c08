// Original file: proto/objects.proto


export interface ChallengeRecord {
  'host'?: (string);
  'name'?: (string);
  'value'?: (string);
}

export interface ChallengeRecord__Output {
  'host': (string);
  'name': (string);
  'value': (string);
}
