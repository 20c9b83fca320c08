// Original file: proto/objects.proto

import type { Long } from '@grpc/proto-loader';

export interface LastUse {
  'path'?: (string);
  'stack'?: (string);
  'image'?: (string);
  'imagePaths'?: (string)[];
  'sinceUs'?: (number | string | Long);
  'endedAtUs'?: (number | string | Long);
  '_endedAtUs'?: "endedAtUs";
}

export interface LastUse__Output {
  'path': (string);
  'stack': (string);
  'image': (string);
  'imagePaths': (string)[];
  'sinceUs': (number);
  'endedAtUs'?: (number);
  '_endedAtUs'?: "endedAtUs";
}
