// Original file: proto/dispatcher.proto

import type { ChallengeTokens as _skein_v1_ChallengeTokens, ChallengeTokens__Output as _skein_v1_ChallengeTokens__Output } from '../../skein/v1/ChallengeTokens.ts';

export interface EntryAccount {
  'thumbprint'?: (string);
  'open'?: (_skein_v1_ChallengeTokens | null);
  '_open'?: "open";
}

export interface EntryAccount__Output {
  'thumbprint': (string);
  'open'?: (_skein_v1_ChallengeTokens__Output | null);
  '_open'?: "open";
}
