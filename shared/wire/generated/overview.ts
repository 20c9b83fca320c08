import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from './skein/v1/Empty.ts';
import type { OverviewClient as _skein_v1_OverviewClient, OverviewDefinition as _skein_v1_OverviewDefinition } from './skein/v1/Overview.ts';
import type { OverviewPart as _skein_v1_OverviewPart, OverviewPart__Output as _skein_v1_OverviewPart__Output } from './skein/v1/OverviewPart.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  skein: {
    v1: {
      Empty: MessageTypeDefinition<_skein_v1_Empty, _skein_v1_Empty__Output>
      Overview: SubtypeConstructor<typeof grpc.Client, _skein_v1_OverviewClient> & { service: _skein_v1_OverviewDefinition }
      OverviewPart: MessageTypeDefinition<_skein_v1_OverviewPart, _skein_v1_OverviewPart__Output>
    }
  }
}

