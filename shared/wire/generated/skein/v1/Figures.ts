// Original file: proto/figures.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { NodeFigures as _skein_v1_NodeFigures, NodeFigures__Output as _skein_v1_NodeFigures__Output } from '../../skein/v1/NodeFigures.ts';

export interface FiguresClient extends grpc.Client {
  Read(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_NodeFigures__Output>;
  Read(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_NodeFigures__Output>;
  read(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_NodeFigures__Output>;
  read(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_NodeFigures__Output>;
  
}

export interface FiguresHandlers extends grpc.UntypedServiceImplementation {
  Read: grpc.handleServerStreamingCall<_skein_v1_Empty__Output, _skein_v1_NodeFigures>;
  
}

export interface FiguresDefinition extends grpc.ServiceDefinition {
  Read: MethodDefinition<_skein_v1_Empty, _skein_v1_NodeFigures, _skein_v1_Empty__Output, _skein_v1_NodeFigures__Output>
}
