// Original file: proto/control.proto

import type { ClusterSpec as _skein_v1_ClusterSpec, ClusterSpec__Output as _skein_v1_ClusterSpec__Output } from '../../skein/v1/ClusterSpec.ts';
import type { SigningCa as _skein_v1_SigningCa, SigningCa__Output as _skein_v1_SigningCa__Output } from '../../skein/v1/SigningCa.ts';
import type { AcmeKeys as _skein_v1_AcmeKeys, AcmeKeys__Output as _skein_v1_AcmeKeys__Output } from '../../skein/v1/AcmeKeys.ts';
import type { Long } from '@grpc/proto-loader';

export interface UpdateClusterRequest {
  'version'?: (number | string | Long);
  'spec'?: (_skein_v1_ClusterSpec | null);
  'rotateWorkerToken'?: (boolean);
  'rotateManagerToken'?: (boolean);
  'rotateUnlockKey'?: (boolean);
  'signingCa'?: (_skein_v1_SigningCa | null);
  'acmeKeys'?: (_skein_v1_AcmeKeys | null);
  '_signingCa'?: "signingCa";
  '_acmeKeys'?: "acmeKeys";
}

export interface UpdateClusterRequest__Output {
  'version': (number);
  'spec': (_skein_v1_ClusterSpec__Output | null);
  'rotateWorkerToken': (boolean);
  'rotateManagerToken': (boolean);
  'rotateUnlockKey': (boolean);
  'signingCa'?: (_skein_v1_SigningCa__Output | null);
  'acmeKeys'?: (_skein_v1_AcmeKeys__Output | null);
  '_signingCa'?: "signingCa";
  '_acmeKeys'?: "acmeKeys";
}
