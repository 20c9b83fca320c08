// Original file: proto/alerts.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AlertChannelSpec as _skein_v1_AlertChannelSpec, AlertChannelSpec__Output as _skein_v1_AlertChannelSpec__Output } from '../../skein/v1/AlertChannelSpec.ts';
import type { AlertMuteRequest as _skein_v1_AlertMuteRequest, AlertMuteRequest__Output as _skein_v1_AlertMuteRequest__Output } from '../../skein/v1/AlertMuteRequest.ts';
import type { AlertOutage as _skein_v1_AlertOutage, AlertOutage__Output as _skein_v1_AlertOutage__Output } from '../../skein/v1/AlertOutage.ts';
import type { AlertStatus as _skein_v1_AlertStatus, AlertStatus__Output as _skein_v1_AlertStatus__Output } from '../../skein/v1/AlertStatus.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { Reference as _skein_v1_Reference, Reference__Output as _skein_v1_Reference__Output } from '../../skein/v1/Reference.ts';

export interface AlertsClient extends grpc.Client {
  AddChannel(argument: _skein_v1_AlertChannelSpec, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  AddChannel(argument: _skein_v1_AlertChannelSpec, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  AddChannel(argument: _skein_v1_AlertChannelSpec, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  AddChannel(argument: _skein_v1_AlertChannelSpec, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addChannel(argument: _skein_v1_AlertChannelSpec, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addChannel(argument: _skein_v1_AlertChannelSpec, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addChannel(argument: _skein_v1_AlertChannelSpec, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addChannel(argument: _skein_v1_AlertChannelSpec, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  EndOutage(argument: _skein_v1_AlertOutage, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  EndOutage(argument: _skein_v1_AlertOutage, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  EndOutage(argument: _skein_v1_AlertOutage, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  EndOutage(argument: _skein_v1_AlertOutage, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  endOutage(argument: _skein_v1_AlertOutage, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  endOutage(argument: _skein_v1_AlertOutage, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  endOutage(argument: _skein_v1_AlertOutage, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  endOutage(argument: _skein_v1_AlertOutage, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  GetStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_AlertStatus__Output>): grpc.ClientUnaryCall;
  
  Mute(argument: _skein_v1_AlertMuteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Mute(argument: _skein_v1_AlertMuteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Mute(argument: _skein_v1_AlertMuteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Mute(argument: _skein_v1_AlertMuteRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  mute(argument: _skein_v1_AlertMuteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  mute(argument: _skein_v1_AlertMuteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  mute(argument: _skein_v1_AlertMuteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  mute(argument: _skein_v1_AlertMuteRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RemoveChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveChannel(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveChannel(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeChannel(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeChannel(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  TestChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  TestChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  TestChannel(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  TestChannel(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  testChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  testChannel(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  testChannel(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  testChannel(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
}

export interface AlertsHandlers extends grpc.UntypedServiceImplementation {
  AddChannel: grpc.handleUnaryCall<_skein_v1_AlertChannelSpec__Output, _skein_v1_Empty>;
  
  EndOutage: grpc.handleUnaryCall<_skein_v1_AlertOutage__Output, _skein_v1_Empty>;
  
  GetStatus: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_AlertStatus>;
  
  Mute: grpc.handleUnaryCall<_skein_v1_AlertMuteRequest__Output, _skein_v1_Empty>;
  
  RemoveChannel: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  TestChannel: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
}

export interface AlertsDefinition extends grpc.ServiceDefinition {
  AddChannel: MethodDefinition<_skein_v1_AlertChannelSpec, _skein_v1_Empty, _skein_v1_AlertChannelSpec__Output, _skein_v1_Empty__Output>
  EndOutage: MethodDefinition<_skein_v1_AlertOutage, _skein_v1_Empty, _skein_v1_AlertOutage__Output, _skein_v1_Empty__Output>
  GetStatus: MethodDefinition<_skein_v1_Empty, _skein_v1_AlertStatus, _skein_v1_Empty__Output, _skein_v1_AlertStatus__Output>
  Mute: MethodDefinition<_skein_v1_AlertMuteRequest, _skein_v1_Empty, _skein_v1_AlertMuteRequest__Output, _skein_v1_Empty__Output>
  RemoveChannel: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  TestChannel: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
}
