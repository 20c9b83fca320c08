// The read interface of the store on top of any source. It translates calls like `tasksByService` into tables and
// indexes.
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Volume } from '../../../shared/model/volumes/volume.ts';
import type { ReadView, TableName, Tables } from '../api.ts';
import { ANY_DOMAIN, portKey, ruleDataKey } from './indexes.ts';
import type { Source } from './source.ts';
import type { TaskCounts } from './task_counts.ts';

export class View implements ReadView {
  protected readonly source: Source;

  constructor(source: Source) {
    this.source = source;
  }

  get<T extends TableName>(table: T, id: Id): Tables[T] | undefined {
    return this.source.get(table, id);
  }

  all<T extends TableName>(table: T): Iterable<Tables[T]> {
    return this.source.all(table);
  }

  count(table: TableName): number {
    return this.source.count(table);
  }

  byName<T extends TableName>(table: T, name: string): readonly Tables[T][] {
    if (table !== 'task') {
      return this.source.lookup(table, 'name', name);
    }
    // The name of a service's task ends with its id, so the largest table needs no index of names.
    const task = this.source.get(table, name.slice(name.lastIndexOf('.') + 1));
    return task !== undefined && 'work' in task && task.work === 'container' && task.name === name
      ? [task]
      : [];
  }

  byFoldedName<T extends TableName>(table: T, name: string): readonly Tables[T][] {
    return this.source.lookup(table, 'foldedName', name.toLowerCase());
  }

  byIdPrefix<T extends TableName>(table: T, prefix: string): readonly Tables[T][] {
    return this.source.prefix(table, prefix);
  }

  managers(): readonly Node[] {
    return this.source.lookup('node', 'role', 'manager');
  }

  tasksByService(serviceId: Id): readonly Task[] {
    return this.source.lookup('task', 'service', serviceId);
  }

  taskCounts(serviceId: Id): TaskCounts {
    return this.source.taskCounts(serviceId);
  }

  tasksByNode(nodeId: Id): readonly Task[] {
    return this.source.lookup('task', 'node', nodeId);
  }

  tasksBySlot(serviceId: Id, slot: number | Id): readonly Task[] {
    return this.source.inSlot(serviceId, slot);
  }

  tasksByNetwork(networkId: Id, holds?: (task: Task) => boolean): readonly Task[] {
    return this.source.lookup('task', 'network', networkId, holds);
  }

  tasksBySecret(secretId: Id): readonly Task[] {
    return this.source.lookup('task', 'secret', secretId);
  }

  tasksByConfig(configId: Id): readonly Task[] {
    return this.source.lookup('task', 'config', configId);
  }

  servicesByNetwork(networkId: Id): readonly Service[] {
    return this.source.lookup('service', 'network', networkId);
  }

  servicesBySecret(secretId: Id): readonly Service[] {
    return this.source.lookup('service', 'secret', secretId);
  }

  servicesByConfig(configId: Id): readonly Service[] {
    return this.source.lookup('service', 'config', configId);
  }

  servicesByRuleData(kind: 'secret' | 'config', name: string): readonly Service[] {
    return this.source.lookup('service', kind, ruleDataKey(name));
  }

  servicesByData(name: string): readonly Service[] {
    return this.source.lookup('service', 'data', name);
  }

  servicesWithDomains(): readonly Service[] {
    return this.source.lookup('service', 'domain', ANY_DOMAIN);
  }

  servicesByDomain(name: string): readonly Service[] {
    return this.source.lookup('service', 'domain', name);
  }

  servicesByHost(host: string): readonly Service[] {
    return this.source.lookup('service', 'hostname', host);
  }

  volumesByNode(nodeId: Id): readonly Volume[] {
    return this.source.lookup('volume', 'node', nodeId);
  }

  volumesByHostname(hostname: string): readonly Volume[] {
    return this.source.lookup('volume', 'hostname', hostname);
  }

  servicesByPort(port: PortConfig): readonly Service[] {
    return this.source.lookup('service', 'port', portKey(port));
  }
}
