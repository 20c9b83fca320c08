// Original file: proto/buildkit/buildkit.proto

import type { Long } from '@grpc/proto-loader';

export interface File {
  'path'?: (Buffer | Uint8Array | string);
  'mode'?: (number);
  'size'?: (number | string | Long);
  'modifiedNs'?: (number | string | Long);
  'link'?: (Buffer | Uint8Array | string);
  'major'?: (number | string | Long);
  'minor'?: (number | string | Long);
  'attributes'?: ({[key: string]: Buffer | Uint8Array | string});
}

export interface File__Output {
  'path': (Buffer);
  'mode': (number);
  'size': (number);
  'modifiedNs': (number);
  'link': (Buffer);
  'major': (number);
  'minor': (number);
  'attributes': ({[key: string]: Buffer});
}
