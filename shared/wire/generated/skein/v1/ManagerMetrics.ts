// Original file: proto/figures.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { MetricsText as _skein_v1_MetricsText, MetricsText__Output as _skein_v1_MetricsText__Output } from '../../skein/v1/MetricsText.ts';

export interface ManagerMetricsClient extends grpc.Client {
  Read(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  Read(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  Read(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  Read(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_MetricsText__Output>): grpc.ClientUnaryCall;
  
}

export interface ManagerMetricsHandlers extends grpc.UntypedServiceImplementation {
  Read: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_MetricsText>;
  
}

export interface ManagerMetricsDefinition extends grpc.ServiceDefinition {
  Read: MethodDefinition<_skein_v1_Empty, _skein_v1_MetricsText, _skein_v1_Empty__Output, _skein_v1_MetricsText__Output>
}
