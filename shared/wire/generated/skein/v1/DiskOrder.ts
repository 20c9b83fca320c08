// Original file: proto/mirror_steps.proto

import type { Long } from '@grpc/proto-loader';

export interface DiskOrder {
  'id'?: (string);
  'epoch'?: (number | string | Long);
  'role'?: (string);
  'mode'?: (string);
  'number'?: (number);
  'selfId'?: (string);
  'peerId'?: (string);
  'names'?: (string)[];
  'sizeBytes'?: (number | string | Long);
  'copy'?: (number | string | Long);
  'isNew'?: (boolean);
  'selfAddress'?: (string);
  'peerAddress'?: (string);
  'linkKey'?: (string);
  'mayGrow'?: (boolean);
  'files'?: (string);
}

export interface DiskOrder__Output {
  'id': (string);
  'epoch': (number);
  'role': (string);
  'mode': (string);
  'number': (number);
  'selfId': (string);
  'peerId': (string);
  'names': (string)[];
  'sizeBytes': (number);
  'copy': (number);
  'isNew': (boolean);
  'selfAddress': (string);
  'peerAddress': (string);
  'linkKey': (string);
  'mayGrow': (boolean);
  'files': (string);
}
