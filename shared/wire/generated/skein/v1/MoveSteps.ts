// Original file: proto/move_steps.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { MoveAcceptance as _skein_v1_MoveAcceptance, MoveAcceptance__Output as _skein_v1_MoveAcceptance__Output } from '../../skein/v1/MoveAcceptance.ts';
import type { MoveConfirmation as _skein_v1_MoveConfirmation, MoveConfirmation__Output as _skein_v1_MoveConfirmation__Output } from '../../skein/v1/MoveConfirmation.ts';
import type { MoveMark as _skein_v1_MoveMark, MoveMark__Output as _skein_v1_MoveMark__Output } from '../../skein/v1/MoveMark.ts';
import type { MoveOffer as _skein_v1_MoveOffer, MoveOffer__Output as _skein_v1_MoveOffer__Output } from '../../skein/v1/MoveOffer.ts';
import type { MovePass as _skein_v1_MovePass, MovePass__Output as _skein_v1_MovePass__Output } from '../../skein/v1/MovePass.ts';
import type { MovePassBound as _skein_v1_MovePassBound, MovePassBound__Output as _skein_v1_MovePassBound__Output } from '../../skein/v1/MovePassBound.ts';
import type { MoveRound as _skein_v1_MoveRound, MoveRound__Output as _skein_v1_MoveRound__Output } from '../../skein/v1/MoveRound.ts';
import type { MoveSent as _skein_v1_MoveSent, MoveSent__Output as _skein_v1_MoveSent__Output } from '../../skein/v1/MoveSent.ts';
import type { MoveVolumeNames as _skein_v1_MoveVolumeNames, MoveVolumeNames__Output as _skein_v1_MoveVolumeNames__Output } from '../../skein/v1/MoveVolumeNames.ts';

export interface MoveStepsClient extends grpc.Client {
  Accept(argument: _skein_v1_MoveAcceptance, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Accept(argument: _skein_v1_MoveAcceptance, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Accept(argument: _skein_v1_MoveAcceptance, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Accept(argument: _skein_v1_MoveAcceptance, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  accept(argument: _skein_v1_MoveAcceptance, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  accept(argument: _skein_v1_MoveAcceptance, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  accept(argument: _skein_v1_MoveAcceptance, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  accept(argument: _skein_v1_MoveAcceptance, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Confirm(argument: _skein_v1_MoveConfirmation, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Confirm(argument: _skein_v1_MoveConfirmation, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Confirm(argument: _skein_v1_MoveConfirmation, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Confirm(argument: _skein_v1_MoveConfirmation, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  confirm(argument: _skein_v1_MoveConfirmation, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  confirm(argument: _skein_v1_MoveConfirmation, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  confirm(argument: _skein_v1_MoveConfirmation, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  confirm(argument: _skein_v1_MoveConfirmation, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  End(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  End(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  End(argument: _skein_v1_MoveRound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  End(argument: _skein_v1_MoveRound, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  end(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  end(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  end(argument: _skein_v1_MoveRound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  end(argument: _skein_v1_MoveRound, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  
  Flush(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Flush(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Flush(argument: _skein_v1_MovePassBound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Flush(argument: _skein_v1_MovePassBound, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  flush(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  flush(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  flush(argument: _skein_v1_MovePassBound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  flush(argument: _skein_v1_MovePassBound, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Install(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  Install(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  Install(argument: _skein_v1_MoveRound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  Install(argument: _skein_v1_MoveRound, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  install(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  install(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  install(argument: _skein_v1_MoveRound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  install(argument: _skein_v1_MoveRound, callback: grpc.requestCallback<_skein_v1_MoveVolumeNames__Output>): grpc.ClientUnaryCall;
  
  Mark(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  Mark(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  Mark(argument: _skein_v1_MovePassBound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  Mark(argument: _skein_v1_MovePassBound, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  mark(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  mark(argument: _skein_v1_MovePassBound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  mark(argument: _skein_v1_MovePassBound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  mark(argument: _skein_v1_MovePassBound, callback: grpc.requestCallback<_skein_v1_MoveMark__Output>): grpc.ClientUnaryCall;
  
  Offer(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  Offer(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  Offer(argument: _skein_v1_MoveRound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  Offer(argument: _skein_v1_MoveRound, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  offer(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  offer(argument: _skein_v1_MoveRound, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  offer(argument: _skein_v1_MoveRound, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  offer(argument: _skein_v1_MoveRound, callback: grpc.requestCallback<_skein_v1_MoveOffer__Output>): grpc.ClientUnaryCall;
  
  Receive(argument: _skein_v1_MovePass, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Receive(argument: _skein_v1_MovePass, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Receive(argument: _skein_v1_MovePass, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Receive(argument: _skein_v1_MovePass, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  receive(argument: _skein_v1_MovePass, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  receive(argument: _skein_v1_MovePass, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  receive(argument: _skein_v1_MovePass, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  receive(argument: _skein_v1_MovePass, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Send(argument: _skein_v1_MovePass, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  Send(argument: _skein_v1_MovePass, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  Send(argument: _skein_v1_MovePass, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  Send(argument: _skein_v1_MovePass, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  send(argument: _skein_v1_MovePass, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  send(argument: _skein_v1_MovePass, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  send(argument: _skein_v1_MovePass, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  send(argument: _skein_v1_MovePass, callback: grpc.requestCallback<_skein_v1_MoveSent__Output>): grpc.ClientUnaryCall;
  
}

export interface MoveStepsHandlers extends grpc.UntypedServiceImplementation {
  Accept: grpc.handleUnaryCall<_skein_v1_MoveAcceptance__Output, _skein_v1_Empty>;
  
  Confirm: grpc.handleUnaryCall<_skein_v1_MoveConfirmation__Output, _skein_v1_Empty>;
  
  End: grpc.handleUnaryCall<_skein_v1_MoveRound__Output, _skein_v1_MoveVolumeNames>;
  
  Flush: grpc.handleUnaryCall<_skein_v1_MovePassBound__Output, _skein_v1_Empty>;
  
  Install: grpc.handleUnaryCall<_skein_v1_MoveRound__Output, _skein_v1_MoveVolumeNames>;
  
  Mark: grpc.handleUnaryCall<_skein_v1_MovePassBound__Output, _skein_v1_MoveMark>;
  
  Offer: grpc.handleUnaryCall<_skein_v1_MoveRound__Output, _skein_v1_MoveOffer>;
  
  Receive: grpc.handleUnaryCall<_skein_v1_MovePass__Output, _skein_v1_Empty>;
  
  Send: grpc.handleUnaryCall<_skein_v1_MovePass__Output, _skein_v1_MoveSent>;
  
}

export interface MoveStepsDefinition extends grpc.ServiceDefinition {
  Accept: MethodDefinition<_skein_v1_MoveAcceptance, _skein_v1_Empty, _skein_v1_MoveAcceptance__Output, _skein_v1_Empty__Output>
  Confirm: MethodDefinition<_skein_v1_MoveConfirmation, _skein_v1_Empty, _skein_v1_MoveConfirmation__Output, _skein_v1_Empty__Output>
  End: MethodDefinition<_skein_v1_MoveRound, _skein_v1_MoveVolumeNames, _skein_v1_MoveRound__Output, _skein_v1_MoveVolumeNames__Output>
  Flush: MethodDefinition<_skein_v1_MovePassBound, _skein_v1_Empty, _skein_v1_MovePassBound__Output, _skein_v1_Empty__Output>
  Install: MethodDefinition<_skein_v1_MoveRound, _skein_v1_MoveVolumeNames, _skein_v1_MoveRound__Output, _skein_v1_MoveVolumeNames__Output>
  Mark: MethodDefinition<_skein_v1_MovePassBound, _skein_v1_MoveMark, _skein_v1_MovePassBound__Output, _skein_v1_MoveMark__Output>
  Offer: MethodDefinition<_skein_v1_MoveRound, _skein_v1_MoveOffer, _skein_v1_MoveRound__Output, _skein_v1_MoveOffer__Output>
  Receive: MethodDefinition<_skein_v1_MovePass, _skein_v1_Empty, _skein_v1_MovePass__Output, _skein_v1_Empty__Output>
  Send: MethodDefinition<_skein_v1_MovePass, _skein_v1_MoveSent, _skein_v1_MovePass__Output, _skein_v1_MoveSent__Output>
}
