// Original file: proto/stacks.proto

import type { StackView as _skein_v1_StackView, StackView__Output as _skein_v1_StackView__Output } from '../../skein/v1/StackView.ts';

export interface StackList {
  'stacks'?: (_skein_v1_StackView)[];
}

export interface StackList__Output {
  'stacks': (_skein_v1_StackView__Output)[];
}
