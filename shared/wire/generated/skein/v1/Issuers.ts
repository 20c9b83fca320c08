// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { AcmeAccount as _skein_v1_AcmeAccount, AcmeAccount__Output as _skein_v1_AcmeAccount__Output } from '../../skein/v1/AcmeAccount.ts';
import type { AcmeFailure as _skein_v1_AcmeFailure, AcmeFailure__Output as _skein_v1_AcmeFailure__Output } from '../../skein/v1/AcmeFailure.ts';
import type { ChallengeRecord as _skein_v1_ChallengeRecord, ChallengeRecord__Output as _skein_v1_ChallengeRecord__Output } from '../../skein/v1/ChallengeRecord.ts';

export interface Issuers {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'localCertPem'?: (string);
  'localKeyPem'?: (string);
  'account'?: (_skein_v1_AcmeAccount | null);
  'failure'?: (_skein_v1_AcmeFailure | null);
  'records'?: (_skein_v1_ChallengeRecord)[];
  '_account'?: "account";
  '_failure'?: "failure";
}

export interface Issuers__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'localCertPem': (string);
  'localKeyPem': (string);
  'account'?: (_skein_v1_AcmeAccount__Output | null);
  'failure'?: (_skein_v1_AcmeFailure__Output | null);
  'records': (_skein_v1_ChallengeRecord__Output)[];
  '_account'?: "account";
  '_failure'?: "failure";
}
