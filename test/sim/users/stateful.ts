// Simulates the user of services with data: it updates them start-first, removes and creates them, and moves one by
// constraints.
import type { ReadView } from '../../../manager/store/api.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { DEFAULT_UPDATE } from '../../../shared/model/update_config.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import { type Random, randomInt } from '../../../shared/random.ts';
import { containerSpec, serviceSpec, taskSpec } from '../../support/objects.ts';
import { localContext } from '../machine/agent_process.ts';

const MOVED = 'files';
/** What each service mounts. */
const SOURCES = { db: 'rows', sidecar: 'rows', shards: 'shard-{{.Task.Slot}}', [MOVED]: '/srv/files' };
type Name = keyof typeof SOURCES;
const NAMES = Object.keys(SOURCES) as Name[];

function specOf(name: Name, forceUpdate: number, nodeId?: string): ServiceSpec {
  const source = SOURCES[name];
  const type = source.startsWith('/') ? 'bind' : 'volume';
  const constraints = nodeId === undefined ? [] : [`node.id==${nodeId}`];
  return serviceSpec({
    name,
    mode: { kind: 'replicated', replicas: name === 'shards' ? 2 : 1 },
    task: taskSpec({
      forceUpdate,
      container: containerSpec({ mounts: [{ type, source, target: '/data', readOnly: false }] }),
      restart: { condition: 'any', delayMs: 300, maxAttempts: 0 },
      placement: { constraints, preferences: [], maxReplicas: 0, platforms: [] },
    }),
    update: { ...DEFAULT_UPDATE, order: 'start-first', monitorMs: 300, failureAction: 'continue' },
  });
}

/** @param isStopped the user only names another node for the service whose node has left the cluster */
export function statefulCall(
  control: ControlService,
  view: ReadView,
  random: Random,
  isStopped: boolean,
): Promise<unknown> | undefined {
  const name = isStopped ? MOVED : (NAMES[randomInt(random, 0, NAMES.length - 1)] ?? MOVED);
  const [service] = view.byName('service', name);
  if (service === undefined) {
    return isStopped ? undefined : control.createService({ spec: specOf(name, 0) }, localContext());
  }
  const nodeIds = Array.from(view.all('node'), ({ id }) => id);
  const anyNode = nodeIds[randomInt(random, 0, nodeIds.length - 1)];
  const update = (nodeId?: string) => {
    const spec = specOf(name, service.spec.task.forceUpdate + 1, nodeId);
    return control.updateService(
      { ref: name, version: service.meta.version, spec, rollback: 'none' },
      localContext(),
    );
  };
  if (isStopped) {
    const [constraint] = service.spec.task.placement?.constraints ?? [];
    const isGone = constraint !== undefined && !nodeIds.some((id) => constraint === `node.id==${id}`);
    const needsChoice = view
      .tasksByService(service.id)
      .some(({ status }) => status.error.includes('a choice'));
    return isGone || needsChoice ? update(anyNode) : undefined;
  }
  const dice = random.next();
  if (dice < 0.08) {
    return control.removeService({ ref: name }, localContext());
  }
  return dice < 0.4 ? update(name === MOVED && dice < 0.2 ? anyNode : undefined) : undefined;
}

export function moveCall(control: ControlService, view: ReadView, random: Random): Promise<unknown> {
  const pick = (items: readonly string[]) => items[randomInt(random, 0, items.length - 1)] ?? '';
  const name = pick(['rows', 'shard-1', 'shard-2']);
  const node = pick(Array.from(view.all('node'), ({ id }) => id));
  const dice = random.next();
  if (dice < 0.05) {
    return control.cancelDataMove({ ref: name }, localContext());
  }
  const request =
    dice < 0.1 ? { name: '', from: node, to: '', drainMs: 8_000 } : { name, from: '', to: node };
  return control.moveData(request, localContext());
}
