// Simulates restic and its repository. A snapshot has tags, and the rows of each name.
import { type Backup, readBackups } from '../../../worker/backup/catalog.ts';
import type { Restic, Snapshot } from '../../../worker/backup/restic.ts';

type Rows = ReadonlyMap<string, readonly number[]>;
type Used = Pick<
  Restic,
  'repositoryId' | 'keyIds' | 'snapshots' | 'whenUnlocked' | 'backup' | 'check' | 'forget' | 'prune'
>;

export class Repository {
  private readonly snapshots = new Map<string, Snapshot & { readonly rows: Rows }>();
  private made = 0;

  /** As far as the leader's daemon uses it. */
  readonly restic = {
    repositoryId: async () => 'repository',
    keyIds: async () => [],
    snapshots: async () => [...this.snapshots.values()],
    whenUnlocked: (_work, work) => work(),
    backup: async (_source, tags) => this.save(tags, new Map()),
    check: async () => [],
    prune: async () => undefined,
    forget: async (ids) => {
      for (const id of ids) {
        this.snapshots.delete(id);
      }
    },
  } satisfies Used as unknown as Restic;

  /** @returns the snapshot's id */
  save(tags: readonly string[], rows: Rows): string {
    this.made += 1;
    const id = String(this.made).padStart(8, '0');
    this.snapshots.set(id, { id, tags, rows });
    return id;
  }

  read(snapshotId: string, name: string): readonly number[] | undefined {
    return this.snapshots.get(snapshotId)?.rows.get(name);
  }

  backups(): readonly Backup[] {
    return readBackups([...this.snapshots.values()]);
  }

  /** All rows that some backup can bring back. */
  rows(): readonly number[] {
    return this.backups()
      .flatMap(({ parts }) => parts)
      .flatMap(({ snapshotId, paths }) =>
        [...paths.keys()].flatMap((name) => this.read(snapshotId, name) ?? []),
      );
  }
}
