// Carries the scheduler's questions about paths to the nodes, and checks their answers.
import { hasFeature } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { PathFinding } from '../../../shared/model/volumes/node_volumes.ts';
import type { ReadView } from '../../store/api.ts';
import { badMessage } from '../errors.ts';
import type { Session } from './session.ts';

const MAX_DATA_ID_LENGTH = 255;

/** Returns the nodes whose answer is due. A node whose daemon restarts is among them, although it has no session. */
export function askForPath(view: ReadView, sessions: ReadonlyMap<Id, Session>, path: string): readonly Id[] {
  const nodes = [...view.all('node')].filter(
    (node) => node.status.state === 'ready' && hasFeature(node, 'stacks'),
  );
  for (const { id } of nodes) {
    const session = sessions.get(id);
    if (session?.isReady) {
      session.queue.push({ kind: 'find-path', path });
    }
  }
  return nodes.map(({ id }) => id);
}

export function checkedFinding(finding: PathFinding): PathFinding {
  if (finding.dataId.length > MAX_DATA_ID_LENGTH) {
    throw badMessage(`the id of a folder has more than ${MAX_DATA_ID_LENGTH} characters`);
  }
  return finding;
}
