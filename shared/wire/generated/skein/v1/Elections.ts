// Original file: proto/raft_membership.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ElectedLeader as _skein_v1_ElectedLeader, ElectedLeader__Output as _skein_v1_ElectedLeader__Output } from '../../skein/v1/ElectedLeader.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';

export interface ElectionsClient extends grpc.Client {
  Watch(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ElectedLeader__Output>;
  Watch(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ElectedLeader__Output>;
  watch(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ElectedLeader__Output>;
  watch(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ElectedLeader__Output>;
  
}

export interface ElectionsHandlers extends grpc.UntypedServiceImplementation {
  Watch: grpc.handleServerStreamingCall<_skein_v1_Empty__Output, _skein_v1_ElectedLeader>;
  
}

export interface ElectionsDefinition extends grpc.ServiceDefinition {
  Watch: MethodDefinition<_skein_v1_Empty, _skein_v1_ElectedLeader, _skein_v1_Empty__Output, _skein_v1_ElectedLeader__Output>
}
