// Tells this manager's daemon the grants, from the manager's own copy of the store.
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { same } from '../../shared/model/same.ts';
import type { AccessFeedService, AccessState } from '../../shared/protocol/access.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { Store } from '../store/api.ts';
import { accessState } from './state.ts';

export class AccessFeed implements AccessFeedService {
  private readonly store: Pick<Store, 'view' | 'watch'>;

  constructor(dependencies: { readonly store: Pick<Store, 'view' | 'watch'> }) {
    this.store = dependencies.store;
  }

  async *watch({ signal }: CallContext): AsyncGenerator<AccessState> {
    let isStale = true;
    let wake = (): void => undefined;
    const stopWatching = this.store.watch((event) => {
      if (
        event.kind !== 'commit' ||
        event.commit.changes.some(({ table }) => table === 'access' || table === 'node')
      ) {
        isStale = true;
        wake();
      }
    });
    try {
      let sent: AccessState | undefined;
      while (!signal.aborted) {
        if (!isStale) {
          const changed = new Promise<void>((resolve) => {
            wake = resolve;
          });
          await untilAborted(changed, signal);
        }
        isStale = false;
        const state = accessState(this.store.view);
        if (!same(state, sent)) {
          sent = state;
          yield state;
        }
      }
    } finally {
      stopWatching();
    }
  }
}
