// Defects that lose data: a forgotten home, a second writer, and half a move.
import { Attempt } from '../../../manager/data_moves/attempt.ts';
import { ServiceLoop } from '../../../manager/orchestrator/loops/service_loop.ts';
import type { ReadView, TableName, Tables } from '../../../manager/store/api.ts';
import { Transaction } from '../../../manager/store/commit/transaction.ts';
import { type Method, type Mutant, patch } from './mutant.ts';

export const HOME_MUTANTS: readonly Mutant[] = [
  {
    name: 'stores no home',
    rules: ['rows-served'],
    seed: 4,
    hasOperator: true,
    breakIt: () =>
      patch(Transaction.prototype, 'create', (original) => {
        return function create<T extends TableName>(this: Transaction, table: T, object: Tables[T]) {
          return table === 'volume' ? undefined : Reflect.apply(original, this, [table, object]);
        } as Method;
      }),
  },
  {
    name: 'updates the only writer of a volume start-first',
    rules: ['one-server'],
    seed: 2,
    hasOperator: true,
    breakIt: () =>
      patch(ServiceLoop.prototype, 'plan', (original) => {
        return function plan(this: ServiceLoop, id: string, view: ReadView, now: number) {
          // The plan sees records that call every volume a tmpfs.
          const byName = (table: 'volume', name: string) =>
            view.byName(table, name).map((one) => ({ ...one, copy: { ...one.copy, storage: 'none' } }));
          return Reflect.apply(original, this, [id, Object.create(view, { byName: { value: byName } }), now]);
        } as Method;
      }),
  },
  {
    name: 'moves a volume without a pass after the stop',
    rules: ['moves-whole'],
    seed: 2,
    hasOperator: true,
    breakIt: () =>
      patch(Attempt.prototype, 'pass', (original) => {
        return function pass(this: Attempt, isFinal: boolean, bytes: number) {
          return isFinal ? Promise.resolve(1) : Reflect.apply(original, this, [isFinal, bytes]);
        } as Method;
      }),
  },
];
