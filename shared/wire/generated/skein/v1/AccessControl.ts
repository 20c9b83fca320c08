// Original file: proto/access.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AccessState as _skein_v1_AccessState, AccessState__Output as _skein_v1_AccessState__Output } from '../../skein/v1/AccessState.ts';
import type { Allowance as _skein_v1_Allowance, Allowance__Output as _skein_v1_Allowance__Output } from '../../skein/v1/Allowance.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { GrantSpec as _skein_v1_GrantSpec, GrantSpec__Output as _skein_v1_GrantSpec__Output } from '../../skein/v1/GrantSpec.ts';
import type { Intent as _skein_v1_Intent, Intent__Output as _skein_v1_Intent__Output } from '../../skein/v1/Intent.ts';
import type { Reference as _skein_v1_Reference, Reference__Output as _skein_v1_Reference__Output } from '../../skein/v1/Reference.ts';

export interface AccessControlClient extends grpc.Client {
  AddGrant(argument: _skein_v1_GrantSpec, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  AddGrant(argument: _skein_v1_GrantSpec, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  AddGrant(argument: _skein_v1_GrantSpec, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  AddGrant(argument: _skein_v1_GrantSpec, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addGrant(argument: _skein_v1_GrantSpec, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addGrant(argument: _skein_v1_GrantSpec, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addGrant(argument: _skein_v1_GrantSpec, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  addGrant(argument: _skein_v1_GrantSpec, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Allow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Allow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Allow(argument: _skein_v1_Allowance, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Allow(argument: _skein_v1_Allowance, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  allow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  allow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  allow(argument: _skein_v1_Allowance, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  allow(argument: _skein_v1_Allowance, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Disallow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Disallow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Disallow(argument: _skein_v1_Allowance, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Disallow(argument: _skein_v1_Allowance, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  disallow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  disallow(argument: _skein_v1_Allowance, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  disallow(argument: _skein_v1_Allowance, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  disallow(argument: _skein_v1_Allowance, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Judge(argument: _skein_v1_Intent, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Judge(argument: _skein_v1_Intent, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Judge(argument: _skein_v1_Intent, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Judge(argument: _skein_v1_Intent, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  judge(argument: _skein_v1_Intent, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  judge(argument: _skein_v1_Intent, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  judge(argument: _skein_v1_Intent, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  judge(argument: _skein_v1_Intent, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  List(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  List(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  list(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_AccessState__Output>): grpc.ClientUnaryCall;
  
  RemoveGrant(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveGrant(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveGrant(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveGrant(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeGrant(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeGrant(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeGrant(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeGrant(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
}

export interface AccessControlHandlers extends grpc.UntypedServiceImplementation {
  AddGrant: grpc.handleUnaryCall<_skein_v1_GrantSpec__Output, _skein_v1_Empty>;
  
  Allow: grpc.handleUnaryCall<_skein_v1_Allowance__Output, _skein_v1_Empty>;
  
  Disallow: grpc.handleUnaryCall<_skein_v1_Allowance__Output, _skein_v1_Empty>;
  
  Judge: grpc.handleUnaryCall<_skein_v1_Intent__Output, _skein_v1_Empty>;
  
  List: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_AccessState>;
  
  RemoveGrant: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
}

export interface AccessControlDefinition extends grpc.ServiceDefinition {
  AddGrant: MethodDefinition<_skein_v1_GrantSpec, _skein_v1_Empty, _skein_v1_GrantSpec__Output, _skein_v1_Empty__Output>
  Allow: MethodDefinition<_skein_v1_Allowance, _skein_v1_Empty, _skein_v1_Allowance__Output, _skein_v1_Empty__Output>
  Disallow: MethodDefinition<_skein_v1_Allowance, _skein_v1_Empty, _skein_v1_Allowance__Output, _skein_v1_Empty__Output>
  Judge: MethodDefinition<_skein_v1_Intent, _skein_v1_Empty, _skein_v1_Intent__Output, _skein_v1_Empty__Output>
  List: MethodDefinition<_skein_v1_Empty, _skein_v1_AccessState, _skein_v1_Empty__Output, _skein_v1_AccessState__Output>
  RemoveGrant: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
}
