// Original file: proto/findings.proto

import type { AlertSubject as _skein_v1_AlertSubject, AlertSubject__Output as _skein_v1_AlertSubject__Output } from '../../skein/v1/AlertSubject.ts';

export interface ListedFinding {
  'severity'?: (string);
  'check'?: (string);
  'kind'?: (string);
  'title'?: (string);
  'subject'?: (_skein_v1_AlertSubject | null);
  'node'?: (string);
  'problem'?: (string);
  'command'?: (string);
  'otherwise'?: (string)[];
  'siteService'?: (string);
  'siteDomains'?: (string)[];
}

export interface ListedFinding__Output {
  'severity': (string);
  'check': (string);
  'kind': (string);
  'title': (string);
  'subject': (_skein_v1_AlertSubject__Output | null);
  'node': (string);
  'problem': (string);
  'command': (string);
  'otherwise': (string)[];
  'siteService': (string);
  'siteDomains': (string)[];
}
