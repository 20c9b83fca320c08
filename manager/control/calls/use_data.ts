// The call that makes a chosen copy the home. It asks the nodes for their files, and then changes only records.
import { MAX_VOLUME_NAME } from '../../../shared/model/volumes/node_volumes.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import type { DataRelease, ReleaseDataRequest } from '../../../shared/protocol/data.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { commitChoice } from '../../data/choice/commit.ts';
import { type Choice, nameFor, planChoice } from '../../data/choice/plan.ts';
import { questionOf, resultOf } from '../../data/choice/texts.ts';
import { siteOf } from '../../data/homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import type { CallRunner } from '../call_runner.ts';
import { invalid, precondition } from '../errors.ts';
import { resolve } from '../reference.ts';

/** As many as a move takes. All go in one transaction, so that a task never has half of its data. */
const MAX_CHOSEN = 50;

export async function useData(
  calls: CallRunner,
  places: VolumePlaces,
  { names, node, dryRun }: ReleaseDataRequest,
  context: CallContext,
): Promise<DataRelease> {
  const areNames = names.every((name) => name !== '' && name.length <= MAX_VOLUME_NAME);
  if (names.length === 0 || names.length > MAX_CHOSEN || !areNames) {
    throw invalid(`name 1 to ${MAX_CHOSEN} volumes or folders, each of 1 to ${MAX_VOLUME_NAME} characters`);
  }
  const typed = [...new Set(names.map((name) => (isFolder(name) ? cleanTarget(name) : name)))];
  // The answer says what the nodes have under these names, so the rights come first.
  await calls.read(context, (view) =>
    calls.wardenOf(context, view)?.requireVolumes(typed.flatMap((one) => [one, nameFor(view, one)])),
  );
  const { clock, store } = calls;
  const findings = await places.paths.askAnew(
    { clock, now: () => store.now(), signal: context.signal },
    typed,
  );
  const plan = (view: ReadView): Choice => {
    const asked = node === '' ? undefined : siteOf(view, resolve(view, 'node', node).id);
    const choice = planChoice({ view, places, findings }, typed, asked);
    if (typeof choice === 'string') {
      throw precondition(choice);
    }
    return choice;
  };
  if (dryRun) {
    return calls.read(context, (view) => ({ notes: questionOf(view, plan(view)) }));
  }
  return calls.write(context, (tx) => {
    const choice = plan(tx);
    commitChoice({ tx, places }, choice);
    return { notes: resultOf(choice) };
  });
}
