// Defects that lose data: a forgotten home, and a second writer.
import { ServiceLoop } from '../../../manager/orchestrator/loops/service_loop.ts';
import type { ReadView, TableName, Tables } from '../../../manager/store/api.ts';
import { Transaction } from '../../../manager/store/commit/transaction.ts';
import { type Method, type Mutant, patch } from './mutant.ts';

export const HOME_MUTANTS: readonly Mutant[] = [
  {
    name: 'stores no home',
    rules: ['starts-at-home'],
    seed: 3,
    histories: { life: true },
    breakIt: () =>
      patch(Transaction.prototype, 'create', (original) => {
        return function create<T extends TableName>(this: Transaction, table: T, object: Tables[T]) {
          return table === 'volume' ? undefined : Reflect.apply(original, this, [table, object]);
        } as Method;
      }),
  },
  {
    name: 'updates the only writer of a volume start-first',
    rules: ['one-writer'],
    seed: 2,
    histories: { life: true },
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
];
