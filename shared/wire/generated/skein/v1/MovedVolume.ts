// Original file: proto/move_steps.proto

import type { Long } from '@grpc/proto-loader';

export interface MovedVolume {
  'name'?: (string);
  'labels'?: ({[key: string]: string});
  'options'?: ({[key: string]: string});
  'createdAt'?: (number | string | Long);
}

export interface MovedVolume__Output {
  'name': (string);
  'labels': ({[key: string]: string});
  'options': ({[key: string]: string});
  'createdAt': (number);
}
