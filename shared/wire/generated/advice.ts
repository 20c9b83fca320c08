import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { NodeVerdict as _skein_v1_NodeVerdict, NodeVerdict__Output as _skein_v1_NodeVerdict__Output } from './skein/v1/NodeVerdict.ts';
import type { TaskExplanation as _skein_v1_TaskExplanation, TaskExplanation__Output as _skein_v1_TaskExplanation__Output } from './skein/v1/TaskExplanation.ts';


export interface ProtoGrpcType {
  skein: {
    v1: {
      ExplainedState: EnumTypeDefinition
      NodeVerdict: MessageTypeDefinition<_skein_v1_NodeVerdict, _skein_v1_NodeVerdict__Output>
      TaskExplanation: MessageTypeDefinition<_skein_v1_TaskExplanation, _skein_v1_TaskExplanation__Output>
      Verdict: EnumTypeDefinition
    }
  }
}

