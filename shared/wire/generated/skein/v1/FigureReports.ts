// Original file: proto/figures.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { FigureRequest as _skein_v1_FigureRequest, FigureRequest__Output as _skein_v1_FigureRequest__Output } from '../../skein/v1/FigureRequest.ts';
import type { NodeFigures as _skein_v1_NodeFigures, NodeFigures__Output as _skein_v1_NodeFigures__Output } from '../../skein/v1/NodeFigures.ts';

export interface FigureReportsClient extends grpc.Client {
  Report(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_skein_v1_NodeFigures, _skein_v1_FigureRequest__Output>;
  Report(options?: grpc.CallOptions): grpc.ClientDuplexStream<_skein_v1_NodeFigures, _skein_v1_FigureRequest__Output>;
  report(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_skein_v1_NodeFigures, _skein_v1_FigureRequest__Output>;
  report(options?: grpc.CallOptions): grpc.ClientDuplexStream<_skein_v1_NodeFigures, _skein_v1_FigureRequest__Output>;
  
}

export interface FigureReportsHandlers extends grpc.UntypedServiceImplementation {
  Report: grpc.handleBidiStreamingCall<_skein_v1_NodeFigures__Output, _skein_v1_FigureRequest>;
  
}

export interface FigureReportsDefinition extends grpc.ServiceDefinition {
  Report: MethodDefinition<_skein_v1_NodeFigures, _skein_v1_FigureRequest, _skein_v1_NodeFigures__Output, _skein_v1_FigureRequest__Output>
}
