// Original file: proto/dispatcher.proto

import type { NodeDescription as _skein_v1_NodeDescription, NodeDescription__Output as _skein_v1_NodeDescription__Output } from '../../skein/v1/NodeDescription.ts';
import type { NodeVolumes as _skein_v1_NodeVolumes, NodeVolumes__Output as _skein_v1_NodeVolumes__Output } from '../../skein/v1/NodeVolumes.ts';
import type { HeldView as _skein_v1_HeldView, HeldView__Output as _skein_v1_HeldView__Output } from '../../skein/v1/HeldView.ts';

export interface Register {
  'description'?: (_skein_v1_NodeDescription | null);
  'vtepAddress'?: (string);
  'address'?: (string);
  'takesRevisions'?: (boolean);
  'volumes'?: (_skein_v1_NodeVolumes | null);
  'takesChannels'?: (boolean);
  'takesRareAnswers'?: (boolean);
  'heldViews'?: (_skein_v1_HeldView)[];
  '_volumes'?: "volumes";
}

export interface Register__Output {
  'description': (_skein_v1_NodeDescription__Output | null);
  'vtepAddress': (string);
  'address': (string);
  'takesRevisions': (boolean);
  'volumes'?: (_skein_v1_NodeVolumes__Output | null);
  'takesChannels': (boolean);
  'takesRareAnswers': (boolean);
  'heldViews': (_skein_v1_HeldView__Output)[];
  '_volumes'?: "volumes";
}
