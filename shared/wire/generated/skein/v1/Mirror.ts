// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { HeldVolume as _skein_v1_HeldVolume, HeldVolume__Output as _skein_v1_HeldVolume__Output } from '../../skein/v1/HeldVolume.ts';
import type { MirrorState as _skein_v1_MirrorState, MirrorState__Output as _skein_v1_MirrorState__Output } from '../../skein/v1/MirrorState.ts';
import type { MirrorNode as _skein_v1_MirrorNode, MirrorNode__Output as _skein_v1_MirrorNode__Output } from '../../skein/v1/MirrorNode.ts';
import type { FormerMirrorNode as _skein_v1_FormerMirrorNode, FormerMirrorNode__Output as _skein_v1_FormerMirrorNode__Output } from '../../skein/v1/FormerMirrorNode.ts';
import type { Long } from '@grpc/proto-loader';

export interface Mirror {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'names'?: (string)[];
  'held'?: (_skein_v1_HeldVolume)[];
  'sizeBytes'?: (number | string | Long);
  'number'?: (number);
  'isLabelled'?: (boolean);
  'isNew'?: (boolean);
  'state'?: (_skein_v1_MirrorState);
  'epoch'?: (number | string | Long);
  'changedAtUs'?: (number | string | Long);
  'home'?: (_skein_v1_MirrorNode | null);
  'mirror'?: (_skein_v1_MirrorNode | null);
  'former'?: (_skein_v1_FormerMirrorNode)[];
  'linkKey'?: (string);
  'wasCurrent'?: (boolean);
  'behindSinceUs'?: (number | string | Long);
  'copy'?: (number | string | Long);
  'needsFullCopy'?: (boolean);
  'successor'?: (_skein_v1_MirrorNode | null);
  '_mirror'?: "mirror";
  '_behindSinceUs'?: "behindSinceUs";
  '_successor'?: "successor";
}

export interface Mirror__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'names': (string)[];
  'held': (_skein_v1_HeldVolume__Output)[];
  'sizeBytes': (number);
  'number': (number);
  'isLabelled': (boolean);
  'isNew': (boolean);
  'state': (_skein_v1_MirrorState__Output);
  'epoch': (number);
  'changedAtUs': (number);
  'home': (_skein_v1_MirrorNode__Output | null);
  'mirror'?: (_skein_v1_MirrorNode__Output | null);
  'former': (_skein_v1_FormerMirrorNode__Output)[];
  'linkKey': (string);
  'wasCurrent': (boolean);
  'behindSinceUs'?: (number);
  'copy': (number);
  'needsFullCopy': (boolean);
  'successor'?: (_skein_v1_MirrorNode__Output | null);
  '_mirror'?: "mirror";
  '_behindSinceUs'?: "behindSinceUs";
  '_successor'?: "successor";
}
