// Original file: proto/mirror_steps.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DiskOrders as _skein_v1_DiskOrders, DiskOrders__Output as _skein_v1_DiskOrders__Output } from '../../skein/v1/DiskOrders.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { MirrorConversion as _skein_v1_MirrorConversion, MirrorConversion__Output as _skein_v1_MirrorConversion__Output } from '../../skein/v1/MirrorConversion.ts';
import type { MirrorImage as _skein_v1_MirrorImage, MirrorImage__Output as _skein_v1_MirrorImage__Output } from '../../skein/v1/MirrorImage.ts';
import type { NodeDisks as _skein_v1_NodeDisks, NodeDisks__Output as _skein_v1_NodeDisks__Output } from '../../skein/v1/NodeDisks.ts';

export interface MirrorStepsClient extends grpc.Client {
  Extract(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Extract(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Extract(argument: _skein_v1_MirrorConversion, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Extract(argument: _skein_v1_MirrorConversion, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  extract(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  extract(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  extract(argument: _skein_v1_MirrorConversion, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  extract(argument: _skein_v1_MirrorConversion, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Fetch(argument: _skein_v1_MirrorImage, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Fetch(argument: _skein_v1_MirrorImage, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Fetch(argument: _skein_v1_MirrorImage, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Fetch(argument: _skein_v1_MirrorImage, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  fetch(argument: _skein_v1_MirrorImage, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  fetch(argument: _skein_v1_MirrorImage, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  fetch(argument: _skein_v1_MirrorImage, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  fetch(argument: _skein_v1_MirrorImage, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Insert(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Insert(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Insert(argument: _skein_v1_MirrorConversion, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Insert(argument: _skein_v1_MirrorConversion, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  insert(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  insert(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  insert(argument: _skein_v1_MirrorConversion, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  insert(argument: _skein_v1_MirrorConversion, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Measure(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Measure(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Measure(argument: _skein_v1_MirrorConversion, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Measure(argument: _skein_v1_MirrorConversion, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  measure(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  measure(argument: _skein_v1_MirrorConversion, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  measure(argument: _skein_v1_MirrorConversion, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  measure(argument: _skein_v1_MirrorConversion, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Sync(argument: _skein_v1_DiskOrders, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  Sync(argument: _skein_v1_DiskOrders, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  Sync(argument: _skein_v1_DiskOrders, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  Sync(argument: _skein_v1_DiskOrders, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  sync(argument: _skein_v1_DiskOrders, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  sync(argument: _skein_v1_DiskOrders, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  sync(argument: _skein_v1_DiskOrders, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  sync(argument: _skein_v1_DiskOrders, callback: grpc.requestCallback<_skein_v1_NodeDisks__Output>): grpc.ClientUnaryCall;
  
}

export interface MirrorStepsHandlers extends grpc.UntypedServiceImplementation {
  Extract: grpc.handleUnaryCall<_skein_v1_MirrorConversion__Output, _skein_v1_Empty>;
  
  Fetch: grpc.handleUnaryCall<_skein_v1_MirrorImage__Output, _skein_v1_Empty>;
  
  Insert: grpc.handleUnaryCall<_skein_v1_MirrorConversion__Output, _skein_v1_Empty>;
  
  Measure: grpc.handleUnaryCall<_skein_v1_MirrorConversion__Output, _skein_v1_Empty>;
  
  Sync: grpc.handleUnaryCall<_skein_v1_DiskOrders__Output, _skein_v1_NodeDisks>;
  
}

export interface MirrorStepsDefinition extends grpc.ServiceDefinition {
  Extract: MethodDefinition<_skein_v1_MirrorConversion, _skein_v1_Empty, _skein_v1_MirrorConversion__Output, _skein_v1_Empty__Output>
  Fetch: MethodDefinition<_skein_v1_MirrorImage, _skein_v1_Empty, _skein_v1_MirrorImage__Output, _skein_v1_Empty__Output>
  Insert: MethodDefinition<_skein_v1_MirrorConversion, _skein_v1_Empty, _skein_v1_MirrorConversion__Output, _skein_v1_Empty__Output>
  Measure: MethodDefinition<_skein_v1_MirrorConversion, _skein_v1_Empty, _skein_v1_MirrorConversion__Output, _skein_v1_Empty__Output>
  Sync: MethodDefinition<_skein_v1_DiskOrders, _skein_v1_NodeDisks, _skein_v1_DiskOrders__Output, _skein_v1_NodeDisks__Output>
}
