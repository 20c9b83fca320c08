// Original file: proto/dispatcher.proto


export interface ChallengeTokens {
  'tokens'?: (string)[];
}

export interface ChallengeTokens__Output {
  'tokens': (string)[];
}
