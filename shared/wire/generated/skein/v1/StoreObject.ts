// Original file: proto/objects.proto

import type { Cluster as _skein_v1_Cluster, Cluster__Output as _skein_v1_Cluster__Output } from '../../skein/v1/Cluster.ts';
import type { Node as _skein_v1_Node, Node__Output as _skein_v1_Node__Output } from '../../skein/v1/Node.ts';
import type { Service as _skein_v1_Service, Service__Output as _skein_v1_Service__Output } from '../../skein/v1/Service.ts';
import type { Task as _skein_v1_Task, Task__Output as _skein_v1_Task__Output } from '../../skein/v1/Task.ts';
import type { Network as _skein_v1_Network, Network__Output as _skein_v1_Network__Output } from '../../skein/v1/Network.ts';
import type { Secret as _skein_v1_Secret, Secret__Output as _skein_v1_Secret__Output } from '../../skein/v1/Secret.ts';
import type { Config as _skein_v1_Config, Config__Output as _skein_v1_Config__Output } from '../../skein/v1/Config.ts';
import type { Volume as _skein_v1_Volume, Volume__Output as _skein_v1_Volume__Output } from '../../skein/v1/Volume.ts';
import type { SiblingTask as _skein_v1_SiblingTask, SiblingTask__Output as _skein_v1_SiblingTask__Output } from '../../skein/v1/SiblingTask.ts';
import type { Certificate as _skein_v1_Certificate, Certificate__Output as _skein_v1_Certificate__Output } from '../../skein/v1/Certificate.ts';
import type { Issuers as _skein_v1_Issuers, Issuers__Output as _skein_v1_Issuers__Output } from '../../skein/v1/Issuers.ts';
import type { Operation as _skein_v1_Operation, Operation__Output as _skein_v1_Operation__Output } from '../../skein/v1/Operation.ts';
import type { Stack as _skein_v1_Stack, Stack__Output as _skein_v1_Stack__Output } from '../../skein/v1/Stack.ts';
import type { Release as _skein_v1_Release, Release__Output as _skein_v1_Release__Output } from '../../skein/v1/Release.ts';
import type { Access as _skein_v1_Access, Access__Output as _skein_v1_Access__Output } from '../../skein/v1/Access.ts';
import type { Mirror as _skein_v1_Mirror, Mirror__Output as _skein_v1_Mirror__Output } from '../../skein/v1/Mirror.ts';
import type { Alerting as _skein_v1_Alerting, Alerting__Output as _skein_v1_Alerting__Output } from '../../skein/v1/Alerting.ts';

export interface StoreObject {
  'cluster'?: (_skein_v1_Cluster | null);
  'node'?: (_skein_v1_Node | null);
  'service'?: (_skein_v1_Service | null);
  'task'?: (_skein_v1_Task | null);
  'network'?: (_skein_v1_Network | null);
  'secret'?: (_skein_v1_Secret | null);
  'config'?: (_skein_v1_Config | null);
  'volume'?: (_skein_v1_Volume | null);
  'sibling'?: (_skein_v1_SiblingTask | null);
  'certificate'?: (_skein_v1_Certificate | null);
  'issuers'?: (_skein_v1_Issuers | null);
  'operation'?: (_skein_v1_Operation | null);
  'stack'?: (_skein_v1_Stack | null);
  'release'?: (_skein_v1_Release | null);
  'access'?: (_skein_v1_Access | null);
  'mirror'?: (_skein_v1_Mirror | null);
  'alerting'?: (_skein_v1_Alerting | null);
  'variant'?: "cluster"|"node"|"service"|"task"|"network"|"secret"|"config"|"volume"|"certificate"|"issuers"|"operation"|"stack"|"release"|"access"|"mirror"|"alerting";
  '_sibling'?: "sibling";
}

export interface StoreObject__Output {
  'cluster'?: (_skein_v1_Cluster__Output | null);
  'node'?: (_skein_v1_Node__Output | null);
  'service'?: (_skein_v1_Service__Output | null);
  'task'?: (_skein_v1_Task__Output | null);
  'network'?: (_skein_v1_Network__Output | null);
  'secret'?: (_skein_v1_Secret__Output | null);
  'config'?: (_skein_v1_Config__Output | null);
  'volume'?: (_skein_v1_Volume__Output | null);
  'sibling'?: (_skein_v1_SiblingTask__Output | null);
  'certificate'?: (_skein_v1_Certificate__Output | null);
  'issuers'?: (_skein_v1_Issuers__Output | null);
  'operation'?: (_skein_v1_Operation__Output | null);
  'stack'?: (_skein_v1_Stack__Output | null);
  'release'?: (_skein_v1_Release__Output | null);
  'access'?: (_skein_v1_Access__Output | null);
  'mirror'?: (_skein_v1_Mirror__Output | null);
  'alerting'?: (_skein_v1_Alerting__Output | null);
  'variant'?: "cluster"|"node"|"service"|"task"|"network"|"secret"|"config"|"volume"|"certificate"|"issuers"|"operation"|"stack"|"release"|"access"|"mirror"|"alerting";
  '_sibling'?: "sibling";
}
