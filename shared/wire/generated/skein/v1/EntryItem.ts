// Original file: proto/dispatcher.proto

import type { RoutedService as _skein_v1_RoutedService, RoutedService__Output as _skein_v1_RoutedService__Output } from '../../skein/v1/RoutedService.ts';
import type { EntryCertificate as _skein_v1_EntryCertificate, EntryCertificate__Output as _skein_v1_EntryCertificate__Output } from '../../skein/v1/EntryCertificate.ts';
import type { EntryAccount as _skein_v1_EntryAccount, EntryAccount__Output as _skein_v1_EntryAccount__Output } from '../../skein/v1/EntryAccount.ts';
import type { EntryFront as _skein_v1_EntryFront, EntryFront__Output as _skein_v1_EntryFront__Output } from '../../skein/v1/EntryFront.ts';

export interface EntryItem {
  'id'?: (string);
  'service'?: (_skein_v1_RoutedService | null);
  'certificate'?: (_skein_v1_EntryCertificate | null);
  'account'?: (_skein_v1_EntryAccount | null);
  'front'?: (_skein_v1_EntryFront | null);
  'variant'?: "service"|"certificate"|"account";
  '_front'?: "front";
}

export interface EntryItem__Output {
  'id': (string);
  'service'?: (_skein_v1_RoutedService__Output | null);
  'certificate'?: (_skein_v1_EntryCertificate__Output | null);
  'account'?: (_skein_v1_EntryAccount__Output | null);
  'front'?: (_skein_v1_EntryFront__Output | null);
  'variant'?: "service"|"certificate"|"account";
  '_front'?: "front";
}
