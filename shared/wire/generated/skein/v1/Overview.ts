// Original file: proto/overview.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { OverviewPart as _skein_v1_OverviewPart, OverviewPart__Output as _skein_v1_OverviewPart__Output } from '../../skein/v1/OverviewPart.ts';

export interface OverviewClient extends grpc.Client {
  ListDomains(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  ListDomains(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  ListDomains(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  ListDomains(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  listDomains(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  listDomains(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  listDomains(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  listDomains(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  
  ReadHistory(argument: _skein_v1_OverviewPart, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  ReadHistory(argument: _skein_v1_OverviewPart, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  ReadHistory(argument: _skein_v1_OverviewPart, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  ReadHistory(argument: _skein_v1_OverviewPart, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  readHistory(argument: _skein_v1_OverviewPart, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  readHistory(argument: _skein_v1_OverviewPart, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  readHistory(argument: _skein_v1_OverviewPart, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  readHistory(argument: _skein_v1_OverviewPart, callback: grpc.requestCallback<_skein_v1_OverviewPart__Output>): grpc.ClientUnaryCall;
  
  Watch(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_OverviewPart__Output>;
  Watch(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_OverviewPart__Output>;
  watch(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_OverviewPart__Output>;
  watch(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_OverviewPart__Output>;
  
}

export interface OverviewHandlers extends grpc.UntypedServiceImplementation {
  ListDomains: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_OverviewPart>;
  
  ReadHistory: grpc.handleUnaryCall<_skein_v1_OverviewPart__Output, _skein_v1_OverviewPart>;
  
  Watch: grpc.handleServerStreamingCall<_skein_v1_Empty__Output, _skein_v1_OverviewPart>;
  
}

export interface OverviewDefinition extends grpc.ServiceDefinition {
  ListDomains: MethodDefinition<_skein_v1_Empty, _skein_v1_OverviewPart, _skein_v1_Empty__Output, _skein_v1_OverviewPart__Output>
  ReadHistory: MethodDefinition<_skein_v1_OverviewPart, _skein_v1_OverviewPart, _skein_v1_OverviewPart__Output, _skein_v1_OverviewPart__Output>
  Watch: MethodDefinition<_skein_v1_Empty, _skein_v1_OverviewPart, _skein_v1_Empty__Output, _skein_v1_OverviewPart__Output>
}
