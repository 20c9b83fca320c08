// Original file: proto/backup.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { BackupJson as _skein_v1_BackupJson, BackupJson__Output as _skein_v1_BackupJson__Output } from '../../skein/v1/BackupJson.ts';
import type { BackupPart as _skein_v1_BackupPart, BackupPart__Output as _skein_v1_BackupPart__Output } from '../../skein/v1/BackupPart.ts';
import type { BackupRequest as _skein_v1_BackupRequest, BackupRequest__Output as _skein_v1_BackupRequest__Output } from '../../skein/v1/BackupRequest.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';

export interface BackupClient extends grpc.Client {
  Advance(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Advance(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Advance(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Advance(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  advance(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  advance(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  advance(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  advance(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Begin(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  Begin(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  Begin(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  Begin(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  begin(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  begin(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  begin(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  begin(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  
  Change(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Change(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Change(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Change(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  change(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  change(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  change(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  change(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Create(argument: _skein_v1_BackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_BackupPart__Output>;
  Create(argument: _skein_v1_BackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_BackupPart__Output>;
  create(argument: _skein_v1_BackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_BackupPart__Output>;
  create(argument: _skein_v1_BackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_BackupPart__Output>;
  
  DescribeData(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  DescribeData(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  DescribeData(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  DescribeData(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  describeData(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  describeData(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  describeData(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  describeData(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  
  GetSettings(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetSettings(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetSettings(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetSettings(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getSettings(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getSettings(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getSettings(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getSettings(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  
  GetStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  
  GetWork(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetWork(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetWork(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  GetWork(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getWork(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getWork(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getWork(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  getWork(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  
  Plan(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  Plan(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  Plan(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  Plan(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  plan(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  plan(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  plan(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  plan(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  
  PrepareRestore(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  PrepareRestore(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  PrepareRestore(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  PrepareRestore(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  prepareRestore(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  prepareRestore(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  prepareRestore(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  prepareRestore(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_BackupJson__Output>): grpc.ClientUnaryCall;
  
  Show(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Show(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Show(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Show(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  show(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  show(argument: _skein_v1_BackupJson, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  show(argument: _skein_v1_BackupJson, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  show(argument: _skein_v1_BackupJson, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
}

export interface BackupHandlers extends grpc.UntypedServiceImplementation {
  Advance: grpc.handleUnaryCall<_skein_v1_BackupJson__Output, _skein_v1_Empty>;
  
  Begin: grpc.handleUnaryCall<_skein_v1_BackupJson__Output, _skein_v1_BackupJson>;
  
  Change: grpc.handleUnaryCall<_skein_v1_BackupJson__Output, _skein_v1_Empty>;
  
  Create: grpc.handleServerStreamingCall<_skein_v1_BackupRequest__Output, _skein_v1_BackupPart>;
  
  DescribeData: grpc.handleUnaryCall<_skein_v1_BackupJson__Output, _skein_v1_BackupJson>;
  
  GetSettings: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_BackupJson>;
  
  GetStatus: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_BackupJson>;
  
  GetWork: grpc.handleUnaryCall<_skein_v1_BackupJson__Output, _skein_v1_BackupJson>;
  
  Plan: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_BackupJson>;
  
  PrepareRestore: grpc.handleUnaryCall<_skein_v1_BackupJson__Output, _skein_v1_BackupJson>;
  
  Show: grpc.handleUnaryCall<_skein_v1_BackupJson__Output, _skein_v1_Empty>;
  
}

export interface BackupDefinition extends grpc.ServiceDefinition {
  Advance: MethodDefinition<_skein_v1_BackupJson, _skein_v1_Empty, _skein_v1_BackupJson__Output, _skein_v1_Empty__Output>
  Begin: MethodDefinition<_skein_v1_BackupJson, _skein_v1_BackupJson, _skein_v1_BackupJson__Output, _skein_v1_BackupJson__Output>
  Change: MethodDefinition<_skein_v1_BackupJson, _skein_v1_Empty, _skein_v1_BackupJson__Output, _skein_v1_Empty__Output>
  Create: MethodDefinition<_skein_v1_BackupRequest, _skein_v1_BackupPart, _skein_v1_BackupRequest__Output, _skein_v1_BackupPart__Output>
  DescribeData: MethodDefinition<_skein_v1_BackupJson, _skein_v1_BackupJson, _skein_v1_BackupJson__Output, _skein_v1_BackupJson__Output>
  GetSettings: MethodDefinition<_skein_v1_Empty, _skein_v1_BackupJson, _skein_v1_Empty__Output, _skein_v1_BackupJson__Output>
  GetStatus: MethodDefinition<_skein_v1_Empty, _skein_v1_BackupJson, _skein_v1_Empty__Output, _skein_v1_BackupJson__Output>
  GetWork: MethodDefinition<_skein_v1_BackupJson, _skein_v1_BackupJson, _skein_v1_BackupJson__Output, _skein_v1_BackupJson__Output>
  Plan: MethodDefinition<_skein_v1_Empty, _skein_v1_BackupJson, _skein_v1_Empty__Output, _skein_v1_BackupJson__Output>
  PrepareRestore: MethodDefinition<_skein_v1_BackupJson, _skein_v1_BackupJson, _skein_v1_BackupJson__Output, _skein_v1_BackupJson__Output>
  Show: MethodDefinition<_skein_v1_BackupJson, _skein_v1_Empty, _skein_v1_BackupJson__Output, _skein_v1_Empty__Output>
}
