// Original file: proto/images.proto

import type { WantedImage as _skein_v1_WantedImage, WantedImage__Output as _skein_v1_WantedImage__Output } from '../../skein/v1/WantedImage.ts';

export interface FetchImageRequest {
  'wanted'?: (_skein_v1_WantedImage | null);
  'nodeId'?: (string);
  'part'?: (string);
}

export interface FetchImageRequest__Output {
  'wanted': (_skein_v1_WantedImage__Output | null);
  'nodeId': (string);
  'part': (string);
}
