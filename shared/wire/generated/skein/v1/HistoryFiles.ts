// Original file: proto/history.proto

import type { HistoryFile as _skein_v1_HistoryFile, HistoryFile__Output as _skein_v1_HistoryFile__Output } from '../../skein/v1/HistoryFile.ts';

export interface HistoryFiles {
  'files'?: (_skein_v1_HistoryFile)[];
}

export interface HistoryFiles__Output {
  'files': (_skein_v1_HistoryFile__Output)[];
}
