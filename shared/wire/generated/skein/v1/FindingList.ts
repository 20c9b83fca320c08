// Original file: proto/findings.proto

import type { ListedFinding as _skein_v1_ListedFinding, ListedFinding__Output as _skein_v1_ListedFinding__Output } from '../../skein/v1/ListedFinding.ts';

export interface FindingList {
  'examinedNodes'?: (number);
  'findings'?: (_skein_v1_ListedFinding)[];
}

export interface FindingList__Output {
  'examinedNodes': (number);
  'findings': (_skein_v1_ListedFinding__Output)[];
}
