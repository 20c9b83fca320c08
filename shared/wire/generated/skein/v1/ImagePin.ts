// Original file: proto/specs.proto

import type { Long } from '@grpc/proto-loader';

export interface ImagePin {
  'id'?: (string);
  'likeness'?: (string);
  'architecture'?: (string);
  'nodeId'?: (string);
  'namedAtUs'?: (number | string | Long);
  'ownImageNodeIds'?: (string)[];
}

export interface ImagePin__Output {
  'id': (string);
  'likeness': (string);
  'architecture': (string);
  'nodeId': (string);
  'namedAtUs': (number);
  'ownImageNodeIds': (string)[];
}
