// Original file: proto/backup_steps.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { FetchOrder as _skein_v1_FetchOrder, FetchOrder__Output as _skein_v1_FetchOrder__Output } from '../../skein/v1/FetchOrder.ts';
import type { FetchesInstalled as _skein_v1_FetchesInstalled, FetchesInstalled__Output as _skein_v1_FetchesInstalled__Output } from '../../skein/v1/FetchesInstalled.ts';
import type { InstallPermit as _skein_v1_InstallPermit, InstallPermit__Output as _skein_v1_InstallPermit__Output } from '../../skein/v1/InstallPermit.ts';
import type { PartOrder as _skein_v1_PartOrder, PartOrder__Output as _skein_v1_PartOrder__Output } from '../../skein/v1/PartOrder.ts';
import type { PartSaved as _skein_v1_PartSaved, PartSaved__Output as _skein_v1_PartSaved__Output } from '../../skein/v1/PartSaved.ts';
import type { UnlockOrder as _skein_v1_UnlockOrder, UnlockOrder__Output as _skein_v1_UnlockOrder__Output } from '../../skein/v1/UnlockOrder.ts';
import type { UnnamedVolumes as _skein_v1_UnnamedVolumes, UnnamedVolumes__Output as _skein_v1_UnnamedVolumes__Output } from '../../skein/v1/UnnamedVolumes.ts';
import type { WorkOrder as _skein_v1_WorkOrder, WorkOrder__Output as _skein_v1_WorkOrder__Output } from '../../skein/v1/WorkOrder.ts';
import type { WorkOutcome as _skein_v1_WorkOutcome, WorkOutcome__Output as _skein_v1_WorkOutcome__Output } from '../../skein/v1/WorkOutcome.ts';

export interface BackupStepsClient extends grpc.Client {
  Permit(argument: _skein_v1_InstallPermit, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Permit(argument: _skein_v1_InstallPermit, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Permit(argument: _skein_v1_InstallPermit, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Permit(argument: _skein_v1_InstallPermit, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  permit(argument: _skein_v1_InstallPermit, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  permit(argument: _skein_v1_InstallPermit, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  permit(argument: _skein_v1_InstallPermit, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  permit(argument: _skein_v1_InstallPermit, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Restore(argument: _skein_v1_FetchOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  Restore(argument: _skein_v1_FetchOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  Restore(argument: _skein_v1_FetchOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  Restore(argument: _skein_v1_FetchOrder, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  restore(argument: _skein_v1_FetchOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  restore(argument: _skein_v1_FetchOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  restore(argument: _skein_v1_FetchOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  restore(argument: _skein_v1_FetchOrder, callback: grpc.requestCallback<_skein_v1_FetchesInstalled__Output>): grpc.ClientUnaryCall;
  
  Save(argument: _skein_v1_PartOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  Save(argument: _skein_v1_PartOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  Save(argument: _skein_v1_PartOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  Save(argument: _skein_v1_PartOrder, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  save(argument: _skein_v1_PartOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  save(argument: _skein_v1_PartOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  save(argument: _skein_v1_PartOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  save(argument: _skein_v1_PartOrder, callback: grpc.requestCallback<_skein_v1_PartSaved__Output>): grpc.ClientUnaryCall;
  
  Unlock(argument: _skein_v1_UnlockOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Unlock(argument: _skein_v1_UnlockOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Unlock(argument: _skein_v1_UnlockOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Unlock(argument: _skein_v1_UnlockOrder, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  unlock(argument: _skein_v1_UnlockOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  unlock(argument: _skein_v1_UnlockOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  unlock(argument: _skein_v1_UnlockOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  unlock(argument: _skein_v1_UnlockOrder, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Unnamed(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  Unnamed(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  Unnamed(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  Unnamed(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  unnamed(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  unnamed(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  unnamed(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  unnamed(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_UnnamedVolumes__Output>): grpc.ClientUnaryCall;
  
  Work(argument: _skein_v1_WorkOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  Work(argument: _skein_v1_WorkOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  Work(argument: _skein_v1_WorkOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  Work(argument: _skein_v1_WorkOrder, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  work(argument: _skein_v1_WorkOrder, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  work(argument: _skein_v1_WorkOrder, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  work(argument: _skein_v1_WorkOrder, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  work(argument: _skein_v1_WorkOrder, callback: grpc.requestCallback<_skein_v1_WorkOutcome__Output>): grpc.ClientUnaryCall;
  
}

export interface BackupStepsHandlers extends grpc.UntypedServiceImplementation {
  Permit: grpc.handleUnaryCall<_skein_v1_InstallPermit__Output, _skein_v1_Empty>;
  
  Restore: grpc.handleUnaryCall<_skein_v1_FetchOrder__Output, _skein_v1_FetchesInstalled>;
  
  Save: grpc.handleUnaryCall<_skein_v1_PartOrder__Output, _skein_v1_PartSaved>;
  
  Unlock: grpc.handleUnaryCall<_skein_v1_UnlockOrder__Output, _skein_v1_Empty>;
  
  Unnamed: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_UnnamedVolumes>;
  
  Work: grpc.handleUnaryCall<_skein_v1_WorkOrder__Output, _skein_v1_WorkOutcome>;
  
}

export interface BackupStepsDefinition extends grpc.ServiceDefinition {
  Permit: MethodDefinition<_skein_v1_InstallPermit, _skein_v1_Empty, _skein_v1_InstallPermit__Output, _skein_v1_Empty__Output>
  Restore: MethodDefinition<_skein_v1_FetchOrder, _skein_v1_FetchesInstalled, _skein_v1_FetchOrder__Output, _skein_v1_FetchesInstalled__Output>
  Save: MethodDefinition<_skein_v1_PartOrder, _skein_v1_PartSaved, _skein_v1_PartOrder__Output, _skein_v1_PartSaved__Output>
  Unlock: MethodDefinition<_skein_v1_UnlockOrder, _skein_v1_Empty, _skein_v1_UnlockOrder__Output, _skein_v1_Empty__Output>
  Unnamed: MethodDefinition<_skein_v1_Empty, _skein_v1_UnnamedVolumes, _skein_v1_Empty__Output, _skein_v1_UnnamedVolumes__Output>
  Work: MethodDefinition<_skein_v1_WorkOrder, _skein_v1_WorkOutcome, _skein_v1_WorkOrder__Output, _skein_v1_WorkOutcome__Output>
}
