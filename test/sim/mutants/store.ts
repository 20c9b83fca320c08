// Defects of the replicated store, and of what the control API reports about it.
import { CallRunner } from '../../../manager/control/call_runner.ts';
import type { WriteTransaction } from '../../../manager/store/api.ts';
import { Pipeline } from '../../../manager/store/commit/pipeline.ts';
import { StoreTime } from '../../../manager/store/store_time.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { type Method, type Mutant, patch } from './mutant.ts';

export const STORE_MUTANTS: readonly Mutant[] = [
  {
    name: 'runs transactions without the uncommitted ones before them',
    rules: ['linearizable', 'no-fatal', 'comes-to-rest'],
    seed: 1,
    breakIt: () => {
      const original = Object.getOwnPropertyDescriptor(Pipeline.prototype, 'base') ?? {};
      const get = function base(this: Pipeline<unknown>): unknown {
        return Reflect.get(this, 'state');
      };
      Object.defineProperty(Pipeline.prototype, 'base', { configurable: true, get });
      return () => {
        Object.defineProperty(Pipeline.prototype, 'base', original);
      };
    },
  },
  {
    name: "uses only this host's clock for times",
    rules: ['time-grows'],
    seed: 11,
    breakIt: () =>
      patch(StoreTime.prototype, 'now', () => {
        return function now(this: StoreTime) {
          return Math.floor((Reflect.get(this, 'clock') as Clock).now());
        } as Method;
      }),
  },
  {
    name: 'lets a replaced leader refuse a call by its old state',
    rules: ['linearizable'],
    seed: 158,
    histories: { faultKinds: ['leader-cut', 'leader-pauses'] },
    breakIt: () =>
      patch(CallRunner.prototype, 'write', () => {
        return function write(
          this: CallRunner,
          _context: CallContext,
          change: (tx: WriteTransaction) => unknown,
        ) {
          return this.store.update(change);
        } as Method;
      }),
  },
];
