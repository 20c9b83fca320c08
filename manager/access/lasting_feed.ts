// Keeps a manager's grants from going back in time. After a restart the store replays older states, and without a leader it
// stops before the last entries, because raft does not save each commit index. So the newest state is kept in a file.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { writeDurably } from '../../shared/durable_file.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { AccessFeedService, AccessState } from '../../shared/protocol/access.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { accessStateCodec } from '../../shared/wire/methods/access.ts';
import type { RaftNode } from '../raft/api.ts';
import type { Store } from '../store/api.ts';
import { AccessFeed } from './feed.ts';

/** The file has the store's version, and then the state as the feed sends it. */
const VERSION_BYTES = 8;

export interface LastingFeedDependencies {
  readonly store: Pick<Store, 'view' | 'watch'> & { readonly version: number };
  readonly raft: Pick<RaftNode, 'readBarrier'>;
  readonly log: Logger;
}

export class LastingFeed implements AccessFeedService {
  private readonly dependencies: LastingFeedDependencies;
  private readonly path: string;

  /** @param options.directory raft's, so that the file goes when the node is no manager any more */
  constructor(dependencies: LastingFeedDependencies, options: { readonly directory: string }) {
    this.dependencies = dependencies;
    this.path = join(options.directory, 'access');
  }

  async *watch(context: CallContext): AsyncGenerator<AccessState> {
    const { store, raft } = this.dependencies;
    const saved = await this.load().catch(() => undefined);
    if (saved === undefined) {
      await raft.readBarrier(context.signal);
    } else if (store.version < saved.version) {
      yield saved.state;
      await this.untilVersion(saved.version, context.signal);
    }
    for await (const state of new AccessFeed({ store }).watch(context)) {
      const { version } = store;
      yield state;
      await this.save(version, state);
    }
  }

  private async untilVersion(version: number, signal: AbortSignal): Promise<void> {
    const { store } = this.dependencies;
    let wake = (): void => undefined;
    const stopWatching = store.watch(() => wake());
    try {
      while (store.version < version) {
        const changed = new Promise<void>((resolve) => {
          wake = resolve;
        });
        await untilAborted(changed, signal);
      }
    } finally {
      stopWatching();
    }
  }

  private async load(): Promise<{ readonly version: number; readonly state: AccessState }> {
    const bytes = await readFile(this.path);
    return {
      version: Number(bytes.readBigUInt64BE()),
      state: accessStateCodec.decode(bytes.subarray(VERSION_BYTES)),
    };
  }

  private async save(version: number, state: AccessState): Promise<void> {
    const head = Buffer.alloc(VERSION_BYTES);
    head.writeBigUInt64BE(BigInt(version));
    await writeDurably(this.path, Buffer.concat([head, accessStateCodec.encode(state)])).catch(
      (error: unknown) =>
        this.dependencies.log.warn({ error: errorMessage(error) }, 'cannot save the grants'),
    );
  }
}
