// The transaction of a call by the role `deploy`. The warden judges each write before it happens, so no call can forget the
// check. A table without a rule here is closed.
import { stackOf } from '../../shared/access/reach/reach.ts';
import type { Id } from '../../shared/model/meta.ts';
import { isSettled } from '../../shared/model/operation.ts';
import type { DataKind } from '../../shared/model/secret.ts';
import type { TableName, Tables, WriteTransaction } from '../store/api.ts';
import type { Warden } from './warden.ts';

/** One of the two objects is absent for a creation or a removal. */
type Rule<T extends TableName> = (
  before: Tables[T] | undefined,
  after: Tables[T] | undefined,
  id: Id,
) => void;
type Rules = { readonly [T in TableName]?: Rule<T> };

export function guardedTransaction(tx: WriteTransaction, warden: Warden): WriteTransaction {
  const rules = rulesOf(tx, warden);
  const judge = <T extends TableName>(table: T, id: Id, after: Tables[T] | undefined): void => {
    const rule: Rule<T> = rules[table] ?? warden.requireAdmin(`changing a ${table}`);
    rule(tx.get(table, id), after, id);
  };
  const writes: Pick<WriteTransaction, 'create' | 'update' | 'remove'> = {
    create(table, object) {
      judge(table, object.id, object);
      tx.create(table, object);
    },
    update(table, object) {
      judge(table, object.id, object);
      tx.update(table, object);
    },
    remove(table, id) {
      judge(table, id, undefined);
      tx.remove(table, id);
    },
  };
  return new Proxy(tx, {
    get(target, key) {
      const value: unknown = Reflect.get(Object.hasOwn(writes, key) ? writes : target, key);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

function rulesOf(tx: WriteTransaction, warden: Warden): Rules {
  /** What the transaction has been allowed to write. Some writes only follow from those. */
  const passed = new Set<'service' | 'volume' | 'certificate'>();
  const data =
    (kind: DataKind): Rule<DataKind> =>
    (_before, after, id) =>
      warden.refuse(warden.data(kind, after?.versionOf?.id ?? id, after?.spec));
  return {
    service(before, after) {
      warden.refuse(warden.service(before?.spec, after?.spec));
      passed.add('service');
    },
    network: (before, after) => warden.refuse(warden.network(before?.spec, after?.spec)),
    secret: data('secret'),
    config: data('config'),
    stack(before, after, id) {
      warden.requireStack('this', id);
      if (after?.plan !== undefined && after.plan !== before?.plan) {
        warden.refuse(warden.rollout(after.plan));
      }
    },
    release: (before, after) => warden.requireStack('this release', (before ?? after)?.stack ?? ''),
    operation(before, after) {
      const operation = before ?? after;
      // A new operation pushes the oldest records out.
      if (operation !== undefined && !(after === undefined && isSettled(operation))) {
        warden.requireOperation(operation);
      }
    },
    volume(before, after) {
      // A new service inherits the homes of the data that it may mount.
      if (!passed.has('service')) {
        warden.requireVolume((before ?? after)?.spec.name ?? '');
        passed.add('volume');
      }
    },
    mirror: (before, after) => warden.requireVolumes([...(before?.names ?? []), ...(after?.names ?? [])]),
    task(before, after) {
      // The release of a home stops every task that has mounted it.
      const task = before ?? after;
      if (task !== undefined && !passed.has('volume')) {
        warden.requireStack(`task ${task.name}`, stackOf(task));
      }
    },
    certificate(_before, _after, host) {
      for (const { spec } of tx.servicesByHost(host)) {
        warden.requireStack(`domain ${host}`, stackOf(spec));
      }
      passed.add('certificate');
    },
    issuers() {
      if (!passed.has('certificate')) {
        warden.requireAdmin("changing the CA's state");
      }
    },
  };
}
