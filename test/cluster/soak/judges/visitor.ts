// Each acknowledged write is served, and gentle steps fail no request. `visitors.ts` tries the login at each visit.
import { eventually } from '../../support/eventually.ts';
import type { World } from '../world.ts';

const WAIT_MS = 90_000;
/** Reading all entries after each round would make a run's cost grow with its square. */
const OLD_ENTRIES = 10;

/** @param extent `new`: the entries since the last call, and some older ones */
export async function judgeEntries(world: World, extent: 'new' | 'all'): Promise<void> {
  for (const writer of world.writers) {
    const { application, ledger, project } = writer;
    await eventually(`${project.stack} takes a write`, WAIT_MS, () => writer.write().then(() => true));
    const owed = ledger.owed();
    const old = Array.from(
      { length: OLD_ENTRIES },
      (_, index) => owed[Math.floor((index * owed.length) / OLD_ENTRIES)],
    );
    const asked = owed.filter(
      (entry) => extent === 'all' || entry > writer.judgedUpTo || old.includes(entry),
    );
    const lost = await eventually(`${project.stack} shows its entries`, WAIT_MS, () =>
      application.missing(writer.site(), asked),
    );
    writer.judgedUpTo = Math.max(...owed);
    if (lost.length > 0) {
      world.transcript.complain('visitor', `${project.stack} has lost the entries ${lost.join(', ')}`);
      ledger.forget(lost);
    }
  }
}

export function judgeRequests({ reader, transcript }: World): void {
  const [first] = reader.failures;
  if (first !== undefined) {
    transcript.complain(
      'visitor',
      `gentle steps have failed ${reader.failures.length} requests, first ${first}`,
    );
  }
}
