// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface LastUse {
  'path'?: (string);
  'stack'?: (string);
  'image'?: (string);
  'imagePaths'?: (string)[];
  'sinceUs'?: (number | string | Long);
  'endedAtUs'?: (number | string | Long);
  'settings'?: (string);
  '_endedAtUs'?: "endedAtUs";
}

export interface LastUse__Output {
  'path': (string);
  'stack': (string);
  'image': (string);
  'imagePaths': (string)[];
  'sinceUs': (number);
  'endedAtUs'?: (number);
  'settings': (string);
  '_endedAtUs'?: "endedAtUs";
}
