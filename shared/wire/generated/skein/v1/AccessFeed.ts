// Original file: proto/access.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AccessState as _skein_v1_AccessState, AccessState__Output as _skein_v1_AccessState__Output } from '../../skein/v1/AccessState.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';

export interface AccessFeedClient extends grpc.Client {
  Watch(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_AccessState__Output>;
  Watch(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_AccessState__Output>;
  watch(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_AccessState__Output>;
  watch(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_AccessState__Output>;
  
}

export interface AccessFeedHandlers extends grpc.UntypedServiceImplementation {
  Watch: grpc.handleServerStreamingCall<_skein_v1_Empty__Output, _skein_v1_AccessState>;
  
}

export interface AccessFeedDefinition extends grpc.ServiceDefinition {
  Watch: MethodDefinition<_skein_v1_Empty, _skein_v1_AccessState, _skein_v1_Empty__Output, _skein_v1_AccessState__Output>
}
