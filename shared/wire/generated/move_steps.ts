import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from './skein/v1/Empty.ts';
import type { MoveAcceptance as _skein_v1_MoveAcceptance, MoveAcceptance__Output as _skein_v1_MoveAcceptance__Output } from './skein/v1/MoveAcceptance.ts';
import type { MoveConfirmation as _skein_v1_MoveConfirmation, MoveConfirmation__Output as _skein_v1_MoveConfirmation__Output } from './skein/v1/MoveConfirmation.ts';
import type { MoveMark as _skein_v1_MoveMark, MoveMark__Output as _skein_v1_MoveMark__Output } from './skein/v1/MoveMark.ts';
import type { MoveOffer as _skein_v1_MoveOffer, MoveOffer__Output as _skein_v1_MoveOffer__Output } from './skein/v1/MoveOffer.ts';
import type { MovePass as _skein_v1_MovePass, MovePass__Output as _skein_v1_MovePass__Output } from './skein/v1/MovePass.ts';
import type { MovePassBound as _skein_v1_MovePassBound, MovePassBound__Output as _skein_v1_MovePassBound__Output } from './skein/v1/MovePassBound.ts';
import type { MoveRound as _skein_v1_MoveRound, MoveRound__Output as _skein_v1_MoveRound__Output } from './skein/v1/MoveRound.ts';
import type { MoveSent as _skein_v1_MoveSent, MoveSent__Output as _skein_v1_MoveSent__Output } from './skein/v1/MoveSent.ts';
import type { MoveStepsClient as _skein_v1_MoveStepsClient, MoveStepsDefinition as _skein_v1_MoveStepsDefinition } from './skein/v1/MoveSteps.ts';
import type { MoveVolumeNames as _skein_v1_MoveVolumeNames, MoveVolumeNames__Output as _skein_v1_MoveVolumeNames__Output } from './skein/v1/MoveVolumeNames.ts';
import type { MovedVolume as _skein_v1_MovedVolume, MovedVolume__Output as _skein_v1_MovedVolume__Output } from './skein/v1/MovedVolume.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  skein: {
    v1: {
      Empty: MessageTypeDefinition<_skein_v1_Empty, _skein_v1_Empty__Output>
      MoveAcceptance: MessageTypeDefinition<_skein_v1_MoveAcceptance, _skein_v1_MoveAcceptance__Output>
      MoveConfirmation: MessageTypeDefinition<_skein_v1_MoveConfirmation, _skein_v1_MoveConfirmation__Output>
      MoveMark: MessageTypeDefinition<_skein_v1_MoveMark, _skein_v1_MoveMark__Output>
      MoveOffer: MessageTypeDefinition<_skein_v1_MoveOffer, _skein_v1_MoveOffer__Output>
      MovePass: MessageTypeDefinition<_skein_v1_MovePass, _skein_v1_MovePass__Output>
      MovePassBound: MessageTypeDefinition<_skein_v1_MovePassBound, _skein_v1_MovePassBound__Output>
      MoveRound: MessageTypeDefinition<_skein_v1_MoveRound, _skein_v1_MoveRound__Output>
      MoveSent: MessageTypeDefinition<_skein_v1_MoveSent, _skein_v1_MoveSent__Output>
      MoveSteps: SubtypeConstructor<typeof grpc.Client, _skein_v1_MoveStepsClient> & { service: _skein_v1_MoveStepsDefinition }
      MoveVolumeNames: MessageTypeDefinition<_skein_v1_MoveVolumeNames, _skein_v1_MoveVolumeNames__Output>
      MovedVolume: MessageTypeDefinition<_skein_v1_MovedVolume, _skein_v1_MovedVolume__Output>
    }
  }
}

