// Original file: proto/findings.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { ExamineRequest as _skein_v1_ExamineRequest, ExamineRequest__Output as _skein_v1_ExamineRequest__Output } from '../../skein/v1/ExamineRequest.ts';
import type { FindingList as _skein_v1_FindingList, FindingList__Output as _skein_v1_FindingList__Output } from '../../skein/v1/FindingList.ts';

export interface FindingsClient extends grpc.Client {
  Examine(argument: _skein_v1_ExamineRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  Examine(argument: _skein_v1_ExamineRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  Examine(argument: _skein_v1_ExamineRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  Examine(argument: _skein_v1_ExamineRequest, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  examine(argument: _skein_v1_ExamineRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  examine(argument: _skein_v1_ExamineRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  examine(argument: _skein_v1_ExamineRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  examine(argument: _skein_v1_ExamineRequest, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  
  List(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_FindingList__Output>): grpc.ClientUnaryCall;
  
}

export interface FindingsHandlers extends grpc.UntypedServiceImplementation {
  Examine: grpc.handleUnaryCall<_skein_v1_ExamineRequest__Output, _skein_v1_FindingList>;
  
  List: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_FindingList>;
  
}

export interface FindingsDefinition extends grpc.ServiceDefinition {
  Examine: MethodDefinition<_skein_v1_ExamineRequest, _skein_v1_FindingList, _skein_v1_ExamineRequest__Output, _skein_v1_FindingList__Output>
  List: MethodDefinition<_skein_v1_Empty, _skein_v1_FindingList, _skein_v1_Empty__Output, _skein_v1_FindingList__Output>
}
