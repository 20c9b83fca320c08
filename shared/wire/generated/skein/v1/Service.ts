// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { ServiceSpec as _skein_v1_ServiceSpec, ServiceSpec__Output as _skein_v1_ServiceSpec__Output } from '../../skein/v1/ServiceSpec.ts';
import type { Endpoint as _skein_v1_Endpoint, Endpoint__Output as _skein_v1_Endpoint__Output } from '../../skein/v1/Endpoint.ts';
import type { UpdateStatus as _skein_v1_UpdateStatus, UpdateStatus__Output as _skein_v1_UpdateStatus__Output } from '../../skein/v1/UpdateStatus.ts';
import type { JobRun as _skein_v1_JobRun, JobRun__Output as _skein_v1_JobRun__Output } from '../../skein/v1/JobRun.ts';
import type { ScheduleStatus as _skein_v1_ScheduleStatus, ScheduleStatus__Output as _skein_v1_ScheduleStatus__Output } from '../../skein/v1/ScheduleStatus.ts';
import type { AutoscaleStatus as _skein_v1_AutoscaleStatus, AutoscaleStatus__Output as _skein_v1_AutoscaleStatus__Output } from '../../skein/v1/AutoscaleStatus.ts';
import type { Rebalance as _skein_v1_Rebalance, Rebalance__Output as _skein_v1_Rebalance__Output } from '../../skein/v1/Rebalance.ts';
import type { ServiceVersion as _skein_v1_ServiceVersion, ServiceVersion__Output as _skein_v1_ServiceVersion__Output } from '../../skein/v1/ServiceVersion.ts';
import type { Hold as _skein_v1_Hold, Hold__Output as _skein_v1_Hold__Output } from '../../skein/v1/Hold.ts';
import type { Long } from '@grpc/proto-loader';

export interface Service {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'spec'?: (_skein_v1_ServiceSpec | null);
  'specVersion'?: (number | string | Long);
  'previousSpec'?: (_skein_v1_ServiceSpec | null);
  'previousSpecVersion'?: (number | string | Long);
  'endpoint'?: (_skein_v1_Endpoint | null);
  'updateStatus'?: (_skein_v1_UpdateStatus | null);
  'runs'?: (_skein_v1_JobRun)[];
  'schedule'?: (_skein_v1_ScheduleStatus | null);
  'autoscale'?: (_skein_v1_AutoscaleStatus | null);
  'rebalance'?: (_skein_v1_Rebalance | null);
  'promotedVersion'?: (number | string | Long);
  'history'?: (_skein_v1_ServiceVersion)[];
  'hold'?: (_skein_v1_Hold | null);
  'typedConstraints'?: (string)[];
  '_previousSpec'?: "previousSpec";
  '_previousSpecVersion'?: "previousSpecVersion";
  '_endpoint'?: "endpoint";
  '_updateStatus'?: "updateStatus";
  '_schedule'?: "schedule";
  '_autoscale'?: "autoscale";
  '_rebalance'?: "rebalance";
  '_promotedVersion'?: "promotedVersion";
  '_hold'?: "hold";
}

export interface Service__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'spec': (_skein_v1_ServiceSpec__Output | null);
  'specVersion': (number);
  'previousSpec'?: (_skein_v1_ServiceSpec__Output | null);
  'previousSpecVersion'?: (number);
  'endpoint'?: (_skein_v1_Endpoint__Output | null);
  'updateStatus'?: (_skein_v1_UpdateStatus__Output | null);
  'runs': (_skein_v1_JobRun__Output)[];
  'schedule'?: (_skein_v1_ScheduleStatus__Output | null);
  'autoscale'?: (_skein_v1_AutoscaleStatus__Output | null);
  'rebalance'?: (_skein_v1_Rebalance__Output | null);
  'promotedVersion'?: (number);
  'history': (_skein_v1_ServiceVersion__Output)[];
  'hold'?: (_skein_v1_Hold__Output | null);
  'typedConstraints': (string)[];
  '_previousSpec'?: "previousSpec";
  '_previousSpecVersion'?: "previousSpecVersion";
  '_endpoint'?: "endpoint";
  '_updateStatus'?: "updateStatus";
  '_schedule'?: "schedule";
  '_autoscale'?: "autoscale";
  '_rebalance'?: "rebalance";
  '_promotedVersion'?: "promotedVersion";
  '_hold'?: "hold";
}
