// A leader before 1.3.0 keeps no list of findings. The manager that is asked then keeps one, from its own copy of the store.
import { SkeinError } from '../../../shared/errors.ts';
import type { FindingService } from '../../../shared/protocol/findings.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';

export interface EarlierLeaderDependencies {
  readonly leader: FindingService;
  readonly own: FindingService;
  /** Resolves when this manager's copy has all that is committed. */
  readonly readBarrier: (signal: AbortSignal) => Promise<unknown>;
}

export function ofAnyLeader({ leader, own, readBarrier }: EarlierLeaderDependencies): FindingService {
  const ask = async <T>({ signal }: CallContext, call: (service: FindingService) => Promise<T>) => {
    try {
      return await call(leader);
    } catch (error) {
      if (!isNotServed(error)) {
        throw error;
      }
      await readBarrier(signal);
      return call(own);
    }
  };
  return {
    list: (context) => ask(context, (service) => service.list(context)),
    examine: (request, context) => ask(context, (service) => service.examine(request, context)),
  };
}

/** For `catch`: a leader that lacks the call has nothing of its kind. */
export function orNone<T>(none: T): (error: unknown) => T {
  return (error) => {
    if (isNotServed(error)) {
      return none;
    }
    throw error;
  };
}

function isNotServed(error: unknown): boolean {
  return error instanceof SkeinError && error.code === 'method-not-served';
}
