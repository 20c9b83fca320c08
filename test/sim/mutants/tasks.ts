// Defects of the control loops and agents: slots, addresses, tasks.
import { AddressPool } from '../../../manager/allocator/address_pool.ts';
import { Views } from '../../../manager/dispatcher/views/views.ts';
import { ServiceLoop } from '../../../manager/orchestrator/loops/service_loop.ts';
import type { ReadView, TableName, Tables } from '../../../manager/store/api.ts';
import { Transaction } from '../../../manager/store/commit/transaction.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { HeldView } from '../../../shared/protocol/dispatcher.ts';
import type { ClaimsMessage } from '../../../worker/address_claim/api.ts';
import { NodeClaims } from '../../../worker/address_claim/node_claims.ts';
import { type Method, type Mutant, patch } from './mutant.ts';

export const TASK_MUTANTS: readonly Mutant[] = [
  {
    name: 'does not orphan the tasks of a removed machine',
    rules: ['comes-to-rest'],
    seed: 13,
    histories: { machinesShare: 1 },
    breakIt: () =>
      patch(Transaction.prototype, 'update', (original) => {
        return function update<T extends TableName>(this: Transaction, table: T, object: Tables[T]) {
          const orphan = table === 'task' && (object as Task).status.state === 'orphaned';
          return orphan ? undefined : Reflect.apply(original, this, [table, object]);
        } as Method;
      }),
  },
  {
    name: 'removes a version of a secret that a service needs',
    rules: ['right-version'],
    seed: 2,
    histories: { life: true },
    breakIt: () =>
      patch(Transaction.prototype, 'create', (original) => {
        return function create<T extends TableName>(this: Transaction, table: T, object: Tables[T]) {
          const older =
            table === 'secret' ? [...this.all('secret')].filter(({ versionOf }) => versionOf) : [];
          for (const { id } of older) {
            this.remove('secret', id);
          }
          return Reflect.apply(original, this, [table, object]);
        } as Method;
      }),
  },
  {
    name: 'lets a new task run before the old one has stopped',
    rules: ['one-container-a-slot'],
    seed: 2,
    breakIt: () =>
      patch(Transaction.prototype, 'create', (original) => {
        return function create<T extends TableName>(this: Transaction, table: T, object: Tables[T]) {
          const hasty = table === 'task' && (object as Task).desiredState === 'ready';
          return Reflect.apply(original, this, [
            table,
            hasty ? { ...object, desiredState: 'running' } : object,
          ]);
        } as Method;
      }),
  },
  {
    name: 'stops the old task as soon as the next one runs',
    rules: ['old-task-serves'],
    seed: 2,
    breakIt: () =>
      patch(ServiceLoop.prototype, 'plan', (original) => {
        return function plan(this: ServiceLoop, id: string, view: ReadView, now: number) {
          return Reflect.apply(original, this, [id, view, now + 1_000]);
        } as Method;
      }),
  },
  {
    name: 'reuses a task slot',
    rules: ['one-task-a-slot'],
    seed: 1,
    breakIt: () =>
      patch(Transaction.prototype, 'create', (original) => {
        return function create<T extends TableName>(this: Transaction, table: T, object: Tables[T]) {
          const changed = table === 'task' && (object as Task).slot > 1 ? { ...object, slot: 1 } : object;
          return Reflect.apply(original, this, [table, changed]);
        } as Method;
      }),
  },
  {
    name: 'gives an address twice',
    rules: ['given-once'],
    seed: 1,
    breakIt: () =>
      patch(AddressPool.prototype, 'take', (original) => {
        return function take(this: AddressPool, owner: string) {
          const given = Reflect.apply(original, this, [owner]);
          Reflect.set(this, 'next', 0);
          (Reflect.get(this, 'holders') as Map<number, string>).clear();
          return given;
        } as Method;
      }),
  },
  {
    name: 'gives a requested address that is in use',
    rules: ['given-once'],
    seed: 1,
    breakIt: () =>
      patch(AddressPool.prototype, 'takeThis', (original) => {
        return function takeThis(this: AddressPool, ...given: unknown[]) {
          (Reflect.get(this, 'holders') as Map<number, string>).clear();
          return Reflect.apply(original, this, given);
        } as unknown as Method;
      }),
  },
  {
    name: 'takes any view of a node for the newest',
    rules: ['comes-to-rest'],
    seed: 1,
    breakIt: () =>
      patch(Views.prototype, 'recognise', () => {
        return function recognise(this: Views, { networkId }: HeldView): NetworkView | undefined {
          const [nodeId = ''] = this.recipients(networkId);
          return this.viewFor(nodeId, networkId);
        } as Method;
      }),
  },
  {
    name: 'reports only changed address claims to a new leader',
    rules: ['comes-to-rest'],
    seed: 1,
    breakIt: () =>
      patch(NodeClaims.prototype, 'opened', (original) => {
        return function opened(this: NodeClaims, send: (message: ClaimsMessage) => void) {
          Reflect.apply(original, this, [
            (message: ClaimsMessage) => (message.complete ? undefined : send(message)),
          ]);
        } as Method;
      }),
  },
];
