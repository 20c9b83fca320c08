// The kinds of object that the cluster replicates, by the name of their table. The store, the snapshot
// and the wire all speak of tables by these names.
import type { Access } from './access.ts';
import type { Alerting } from './alert.ts';
import type { Certificate, Issuers } from './certificate.ts';
import type { Cluster } from './cluster.ts';
import type { Network } from './networks/network.ts';
import type { Node } from './node.ts';
import type { Operation } from './operation.ts';
import type { Config, Secret } from './secret.ts';
import type { Service } from './service.ts';
import type { Release, Stack } from './stack.ts';
import type { Task } from './task.ts';
import type { Mirror } from './volumes/mirror.ts';
import type { Volume } from './volumes/volume.ts';

export interface ModelObjects {
  readonly cluster: Cluster;
  readonly node: Node;
  readonly service: Service;
  readonly task: Task;
  readonly network: Network;
  readonly secret: Secret;
  readonly config: Config;
  readonly volume: Volume;
  readonly certificate: Certificate;
  readonly issuers: Issuers;
  readonly alerting: Alerting;
  readonly operation: Operation;
  readonly stack: Stack;
  readonly release: Release;
  readonly access: Access;
  readonly mirror: Mirror;
}

export type TableName = keyof ModelObjects;

/** Every table, in the order in which snapshots list them. */
export const TABLE_NAMES = [
  'cluster',
  'node',
  'service',
  'task',
  'network',
  'secret',
  'config',
  'volume',
  'certificate',
  'issuers',
  'alerting',
  'operation',
  'stack',
  'release',
  'access',
  'mirror',
] as const satisfies readonly TableName[];
