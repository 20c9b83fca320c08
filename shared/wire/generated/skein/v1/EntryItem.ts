// Original file: proto/dispatcher.proto

import type { RoutedService as _skein_v1_RoutedService, RoutedService__Output as _skein_v1_RoutedService__Output } from '../../skein/v1/RoutedService.ts';
import type { EntryCertificate as _skein_v1_EntryCertificate, EntryCertificate__Output as _skein_v1_EntryCertificate__Output } from '../../skein/v1/EntryCertificate.ts';
import type { EntryAccount as _skein_v1_EntryAccount, EntryAccount__Output as _skein_v1_EntryAccount__Output } from '../../skein/v1/EntryAccount.ts';

export interface EntryItem {
  'id'?: (string);
  'service'?: (_skein_v1_RoutedService | null);
  'certificate'?: (_skein_v1_EntryCertificate | null);
  'account'?: (_skein_v1_EntryAccount | null);
  'variant'?: "service"|"certificate"|"account";
}

export interface EntryItem__Output {
  'id': (string);
  'service'?: (_skein_v1_RoutedService__Output | null);
  'certificate'?: (_skein_v1_EntryCertificate__Output | null);
  'account'?: (_skein_v1_EntryAccount__Output | null);
  'variant'?: "service"|"certificate"|"account";
}
