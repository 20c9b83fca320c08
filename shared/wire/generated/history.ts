import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from './skein/v1/Empty.ts';
import type { HistoryClient as _skein_v1_HistoryClient, HistoryDefinition as _skein_v1_HistoryDefinition } from './skein/v1/History.ts';
import type { HistoryFile as _skein_v1_HistoryFile, HistoryFile__Output as _skein_v1_HistoryFile__Output } from './skein/v1/HistoryFile.ts';
import type { HistoryFileName as _skein_v1_HistoryFileName, HistoryFileName__Output as _skein_v1_HistoryFileName__Output } from './skein/v1/HistoryFileName.ts';
import type { HistoryFiles as _skein_v1_HistoryFiles, HistoryFiles__Output as _skein_v1_HistoryFiles__Output } from './skein/v1/HistoryFiles.ts';
import type { HistoryLines as _skein_v1_HistoryLines, HistoryLines__Output as _skein_v1_HistoryLines__Output } from './skein/v1/HistoryLines.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  skein: {
    v1: {
      Empty: MessageTypeDefinition<_skein_v1_Empty, _skein_v1_Empty__Output>
      History: SubtypeConstructor<typeof grpc.Client, _skein_v1_HistoryClient> & { service: _skein_v1_HistoryDefinition }
      HistoryFile: MessageTypeDefinition<_skein_v1_HistoryFile, _skein_v1_HistoryFile__Output>
      HistoryFileName: MessageTypeDefinition<_skein_v1_HistoryFileName, _skein_v1_HistoryFileName__Output>
      HistoryFiles: MessageTypeDefinition<_skein_v1_HistoryFiles, _skein_v1_HistoryFiles__Output>
      HistoryLines: MessageTypeDefinition<_skein_v1_HistoryLines, _skein_v1_HistoryLines__Output>
    }
  }
}

