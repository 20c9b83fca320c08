// Original file: proto/mirror_steps.proto

import type { HeldVolume as _skein_v1_HeldVolume, HeldVolume__Output as _skein_v1_HeldVolume__Output } from '../../skein/v1/HeldVolume.ts';
import type { Long } from '@grpc/proto-loader';

export interface DiskReport {
  'id'?: (string);
  'epoch'?: (number | string | Long);
  'role'?: (string);
  'mode'?: (string);
  'number'?: (number);
  'selfId'?: (string);
  'peerId'?: (string);
  'names'?: (string)[];
  'isPrimary'?: (boolean);
  'isPeerPrimary'?: (boolean);
  'disk'?: (string);
  'peerDisk'?: (string);
  'link'?: (string);
  'isHeld'?: (boolean);
  'leftBytes'?: (number | string | Long);
  'isSettled'?: (boolean);
  'sizeBytes'?: (number | string | Long);
  'grownBytes'?: (number | string | Long);
  'copy'?: (number | string | Long);
  'linkId'?: (string);
  'isOpen'?: (boolean);
  'folders'?: (string)[];
  'inside'?: (_skein_v1_HeldVolume)[];
  'users'?: (string)[];
  'problem'?: (string);
  'hangs'?: (boolean);
}

export interface DiskReport__Output {
  'id': (string);
  'epoch': (number);
  'role': (string);
  'mode': (string);
  'number': (number);
  'selfId': (string);
  'peerId': (string);
  'names': (string)[];
  'isPrimary': (boolean);
  'isPeerPrimary': (boolean);
  'disk': (string);
  'peerDisk': (string);
  'link': (string);
  'isHeld': (boolean);
  'leftBytes': (number);
  'isSettled': (boolean);
  'sizeBytes': (number);
  'grownBytes': (number);
  'copy': (number);
  'linkId': (string);
  'isOpen': (boolean);
  'folders': (string)[];
  'inside': (_skein_v1_HeldVolume__Output)[];
  'users': (string)[];
  'problem': (string);
  'hangs': (boolean);
}
