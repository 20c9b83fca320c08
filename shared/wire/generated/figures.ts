import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from './skein/v1/Empty.ts';
import type { FigureReportsClient as _skein_v1_FigureReportsClient, FigureReportsDefinition as _skein_v1_FigureReportsDefinition } from './skein/v1/FigureReports.ts';
import type { FigureRequest as _skein_v1_FigureRequest, FigureRequest__Output as _skein_v1_FigureRequest__Output } from './skein/v1/FigureRequest.ts';
import type { FiguresClient as _skein_v1_FiguresClient, FiguresDefinition as _skein_v1_FiguresDefinition } from './skein/v1/Figures.ts';
import type { MachineFigures as _skein_v1_MachineFigures, MachineFigures__Output as _skein_v1_MachineFigures__Output } from './skein/v1/MachineFigures.ts';
import type { ManagerMetricsClient as _skein_v1_ManagerMetricsClient, ManagerMetricsDefinition as _skein_v1_ManagerMetricsDefinition } from './skein/v1/ManagerMetrics.ts';
import type { MetricProbe as _skein_v1_MetricProbe, MetricProbe__Output as _skein_v1_MetricProbe__Output } from './skein/v1/MetricProbe.ts';
import type { MetricReading as _skein_v1_MetricReading, MetricReading__Output as _skein_v1_MetricReading__Output } from './skein/v1/MetricReading.ts';
import type { MetricsText as _skein_v1_MetricsText, MetricsText__Output as _skein_v1_MetricsText__Output } from './skein/v1/MetricsText.ts';
import type { NodeFigures as _skein_v1_NodeFigures, NodeFigures__Output as _skein_v1_NodeFigures__Output } from './skein/v1/NodeFigures.ts';
import type { TaskFigures as _skein_v1_TaskFigures, TaskFigures__Output as _skein_v1_TaskFigures__Output } from './skein/v1/TaskFigures.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  skein: {
    v1: {
      Empty: MessageTypeDefinition<_skein_v1_Empty, _skein_v1_Empty__Output>
      FigureReports: SubtypeConstructor<typeof grpc.Client, _skein_v1_FigureReportsClient> & { service: _skein_v1_FigureReportsDefinition }
      FigureRequest: MessageTypeDefinition<_skein_v1_FigureRequest, _skein_v1_FigureRequest__Output>
      Figures: SubtypeConstructor<typeof grpc.Client, _skein_v1_FiguresClient> & { service: _skein_v1_FiguresDefinition }
      MachineFigures: MessageTypeDefinition<_skein_v1_MachineFigures, _skein_v1_MachineFigures__Output>
      ManagerMetrics: SubtypeConstructor<typeof grpc.Client, _skein_v1_ManagerMetricsClient> & { service: _skein_v1_ManagerMetricsDefinition }
      MetricProbe: MessageTypeDefinition<_skein_v1_MetricProbe, _skein_v1_MetricProbe__Output>
      MetricReading: MessageTypeDefinition<_skein_v1_MetricReading, _skein_v1_MetricReading__Output>
      MetricsText: MessageTypeDefinition<_skein_v1_MetricsText, _skein_v1_MetricsText__Output>
      NodeFigures: MessageTypeDefinition<_skein_v1_NodeFigures, _skein_v1_NodeFigures__Output>
      TaskFigures: MessageTypeDefinition<_skein_v1_TaskFigures, _skein_v1_TaskFigures__Output>
    }
  }
}

