import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Allowance as _skein_v1_Allowance, Allowance__Output as _skein_v1_Allowance__Output } from './skein/v1/Allowance.ts';
import type { GrantSpec as _skein_v1_GrantSpec, GrantSpec__Output as _skein_v1_GrantSpec__Output } from './skein/v1/GrantSpec.ts';


export interface ProtoGrpcType {
  skein: {
    v1: {
      AccessRole: EnumTypeDefinition
      Allowance: MessageTypeDefinition<_skein_v1_Allowance, _skein_v1_Allowance__Output>
      GrantSpec: MessageTypeDefinition<_skein_v1_GrantSpec, _skein_v1_GrantSpec__Output>
    }
  }
}

