import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Alert as _skein_v1_Alert, Alert__Output as _skein_v1_Alert__Output } from './skein/v1/Alert.ts';
import type { AlertChannel as _skein_v1_AlertChannel, AlertChannel__Output as _skein_v1_AlertChannel__Output } from './skein/v1/AlertChannel.ts';
import type { AlertChannelSpec as _skein_v1_AlertChannelSpec, AlertChannelSpec__Output as _skein_v1_AlertChannelSpec__Output } from './skein/v1/AlertChannelSpec.ts';
import type { AlertEndedFault as _skein_v1_AlertEndedFault, AlertEndedFault__Output as _skein_v1_AlertEndedFault__Output } from './skein/v1/AlertEndedFault.ts';
import type { AlertFault as _skein_v1_AlertFault, AlertFault__Output as _skein_v1_AlertFault__Output } from './skein/v1/AlertFault.ts';
import type { AlertFinding as _skein_v1_AlertFinding, AlertFinding__Output as _skein_v1_AlertFinding__Output } from './skein/v1/AlertFinding.ts';
import type { AlertMessage as _skein_v1_AlertMessage, AlertMessage__Output as _skein_v1_AlertMessage__Output } from './skein/v1/AlertMessage.ts';
import type { AlertMute as _skein_v1_AlertMute, AlertMute__Output as _skein_v1_AlertMute__Output } from './skein/v1/AlertMute.ts';
import type { AlertReport as _skein_v1_AlertReport, AlertReport__Output as _skein_v1_AlertReport__Output } from './skein/v1/AlertReport.ts';
import type { AlertSubject as _skein_v1_AlertSubject, AlertSubject__Output as _skein_v1_AlertSubject__Output } from './skein/v1/AlertSubject.ts';
import type { AlertSuspect as _skein_v1_AlertSuspect, AlertSuspect__Output as _skein_v1_AlertSuspect__Output } from './skein/v1/AlertSuspect.ts';
import type { AlertWatch as _skein_v1_AlertWatch, AlertWatch__Output as _skein_v1_AlertWatch__Output } from './skein/v1/AlertWatch.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from './skein/v1/Empty.ts';
import type { ExamineRequest as _skein_v1_ExamineRequest, ExamineRequest__Output as _skein_v1_ExamineRequest__Output } from './skein/v1/ExamineRequest.ts';
import type { FindingList as _skein_v1_FindingList, FindingList__Output as _skein_v1_FindingList__Output } from './skein/v1/FindingList.ts';
import type { FindingsClient as _skein_v1_FindingsClient, FindingsDefinition as _skein_v1_FindingsDefinition } from './skein/v1/Findings.ts';
import type { ListedFinding as _skein_v1_ListedFinding, ListedFinding__Output as _skein_v1_ListedFinding__Output } from './skein/v1/ListedFinding.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  skein: {
    v1: {
      Alert: MessageTypeDefinition<_skein_v1_Alert, _skein_v1_Alert__Output>
      AlertChannel: MessageTypeDefinition<_skein_v1_AlertChannel, _skein_v1_AlertChannel__Output>
      AlertChannelKind: EnumTypeDefinition
      AlertChannelSpec: MessageTypeDefinition<_skein_v1_AlertChannelSpec, _skein_v1_AlertChannelSpec__Output>
      AlertEndedFault: MessageTypeDefinition<_skein_v1_AlertEndedFault, _skein_v1_AlertEndedFault__Output>
      AlertEvent: EnumTypeDefinition
      AlertFault: MessageTypeDefinition<_skein_v1_AlertFault, _skein_v1_AlertFault__Output>
      AlertFinding: MessageTypeDefinition<_skein_v1_AlertFinding, _skein_v1_AlertFinding__Output>
      AlertMessage: MessageTypeDefinition<_skein_v1_AlertMessage, _skein_v1_AlertMessage__Output>
      AlertMute: MessageTypeDefinition<_skein_v1_AlertMute, _skein_v1_AlertMute__Output>
      AlertReport: MessageTypeDefinition<_skein_v1_AlertReport, _skein_v1_AlertReport__Output>
      AlertSubject: MessageTypeDefinition<_skein_v1_AlertSubject, _skein_v1_AlertSubject__Output>
      AlertSuspect: MessageTypeDefinition<_skein_v1_AlertSuspect, _skein_v1_AlertSuspect__Output>
      AlertWatch: MessageTypeDefinition<_skein_v1_AlertWatch, _skein_v1_AlertWatch__Output>
      Empty: MessageTypeDefinition<_skein_v1_Empty, _skein_v1_Empty__Output>
      ExamineRequest: MessageTypeDefinition<_skein_v1_ExamineRequest, _skein_v1_ExamineRequest__Output>
      FindingList: MessageTypeDefinition<_skein_v1_FindingList, _skein_v1_FindingList__Output>
      Findings: SubtypeConstructor<typeof grpc.Client, _skein_v1_FindingsClient> & { service: _skein_v1_FindingsDefinition }
      ListedFinding: MessageTypeDefinition<_skein_v1_ListedFinding, _skein_v1_ListedFinding__Output>
    }
  }
}

