// Original file: proto/dispatcher.proto

import type { RuleList as _skein_v1_RuleList, RuleList__Output as _skein_v1_RuleList__Output } from '../../skein/v1/RuleList.ts';
import type { RuleHeader as _skein_v1_RuleHeader, RuleHeader__Output as _skein_v1_RuleHeader__Output } from '../../skein/v1/RuleHeader.ts';

export interface RouteRules {
  'logins'?: (_skein_v1_RuleList | null);
  'allowed'?: (_skein_v1_RuleList | null);
  'stripsPrefix'?: (boolean);
  'headers'?: (_skein_v1_RuleHeader)[];
  'isSticky'?: (boolean);
  'servesHttp'?: (boolean);
  'protocol'?: (string);
  'page'?: (string);
  'isLogged'?: (boolean);
  '_logins'?: "logins";
  '_allowed'?: "allowed";
}

export interface RouteRules__Output {
  'logins'?: (_skein_v1_RuleList__Output | null);
  'allowed'?: (_skein_v1_RuleList__Output | null);
  'stripsPrefix': (boolean);
  'headers': (_skein_v1_RuleHeader__Output)[];
  'isSticky': (boolean);
  'servesHttp': (boolean);
  'protocol': (string);
  'page': (string);
  'isLogged': (boolean);
  '_logins'?: "logins";
  '_allowed'?: "allowed";
}
