// Original file: proto/access_records.proto

import type { AccessRole as _skein_v1_AccessRole, AccessRole__Output as _skein_v1_AccessRole__Output } from '../../skein/v1/AccessRole.ts';
import type { Long } from '@grpc/proto-loader';

export interface GrantSpec {
  'name'?: (string);
  'role'?: (_skein_v1_AccessRole);
  'stacks'?: (string)[];
  'sshKeys'?: (string)[];
  'endsAt'?: (number | string | Long);
  'createdBy'?: (string);
}

export interface GrantSpec__Output {
  'name': (string);
  'role': (_skein_v1_AccessRole__Output);
  'stacks': (string)[];
  'sshKeys': (string)[];
  'endsAt': (number);
  'createdBy': (string);
}
