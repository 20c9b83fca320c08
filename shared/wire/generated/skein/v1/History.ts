// Original file: proto/history.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { HistoryFileName as _skein_v1_HistoryFileName, HistoryFileName__Output as _skein_v1_HistoryFileName__Output } from '../../skein/v1/HistoryFileName.ts';
import type { HistoryFiles as _skein_v1_HistoryFiles, HistoryFiles__Output as _skein_v1_HistoryFiles__Output } from '../../skein/v1/HistoryFiles.ts';
import type { HistoryLines as _skein_v1_HistoryLines, HistoryLines__Output as _skein_v1_HistoryLines__Output } from '../../skein/v1/HistoryLines.ts';

export interface HistoryClient extends grpc.Client {
  List(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_HistoryFiles__Output>): grpc.ClientUnaryCall;
  
  Read(argument: _skein_v1_HistoryFileName, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  Read(argument: _skein_v1_HistoryFileName, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  Read(argument: _skein_v1_HistoryFileName, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  Read(argument: _skein_v1_HistoryFileName, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_HistoryFileName, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_HistoryFileName, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_HistoryFileName, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  read(argument: _skein_v1_HistoryFileName, callback: grpc.requestCallback<_skein_v1_HistoryLines__Output>): grpc.ClientUnaryCall;
  
}

export interface HistoryHandlers extends grpc.UntypedServiceImplementation {
  List: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_HistoryFiles>;
  
  Read: grpc.handleUnaryCall<_skein_v1_HistoryFileName__Output, _skein_v1_HistoryLines>;
  
}

export interface HistoryDefinition extends grpc.ServiceDefinition {
  List: MethodDefinition<_skein_v1_Empty, _skein_v1_HistoryFiles, _skein_v1_Empty__Output, _skein_v1_HistoryFiles__Output>
  Read: MethodDefinition<_skein_v1_HistoryFileName, _skein_v1_HistoryLines, _skein_v1_HistoryFileName__Output, _skein_v1_HistoryLines__Output>
}
