// Original file: proto/stacks.proto

import type { ReleaseOrigin as _skein_v1_ReleaseOrigin, ReleaseOrigin__Output as _skein_v1_ReleaseOrigin__Output } from '../../skein/v1/ReleaseOrigin.ts';

export interface NewRelease {
  'cause'?: (string);
  'changes'?: (string);
  'origin'?: (_skein_v1_ReleaseOrigin | null);
  'images'?: (string)[];
  'specs'?: (Buffer | Uint8Array | string);
  'foundSpecs'?: (Buffer | Uint8Array | string);
  'after'?: (number);
  'dropped'?: (string)[];
}

export interface NewRelease__Output {
  'cause': (string);
  'changes': (string);
  'origin': (_skein_v1_ReleaseOrigin__Output | null);
  'images': (string)[];
  'specs': (Buffer);
  'foundSpecs': (Buffer);
  'after': (number);
  'dropped': (string)[];
}
