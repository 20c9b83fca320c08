// Reads the plan that a client submits. Each spec gets what the calls on /services and /networks would give it.
import { eachOf } from '../../../shared/async/each_of.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { PlannedService } from '../../../shared/model/stack.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { NewRelease, SubmitRolloutRequest } from '../../../shared/protocol/stacks.ts';
import type { Fields } from '../fields.ts';
import { type NetworkBackend, readSwarmNetwork } from '../networks/networks.ts';
import { pinnedCreation, pinnedUpdate, type ServiceBackend } from '../swarm/services.ts';

/** Each asks the leader, and may ask a registry. */
const SERVICES_AT_ONCE = 8;

export type RolloutBackend = ServiceBackend & Pick<NetworkBackend, 'userNetworks'>;

export async function readRollout(
  json: Fields,
  backend: RolloutBackend,
  context: CallContext,
): Promise<Omit<SubmitRolloutRequest, 'stack' | 'author'>> {
  const planned = async (name: string) => {
    const services: PlannedService[] = [];
    await eachOf(json.objects(name).entries(), SERVICES_AT_ONCE, context.signal, async ([index, one]) => {
      services[index] = await readPlanned(one, backend, context);
    });
    return services;
  };
  const release = json.object('Release');
  const timeoutMs = Math.ceil(json.durationMs('Timeout'));
  if (timeoutMs < 0) {
    throw new SkeinError('invalid', 'bad-timeout', 'the time limit must not be negative: 0 means no limit');
  }
  return {
    ...(release && { release: readRelease(release) }),
    timeoutMs,
    commits: json.strings('Commits'),
    wish: {
      removedFirst: json.strings('RemovedFirst'),
      displacedNetworks: json.strings('DisplacedNetworks'),
      networks: json.objects('Networks').map((one) => readSwarmNetwork(one, backend)),
      handovers: await planned('Handovers'),
      services: await planned('Services'),
      watched: json
        .objects('Watched')
        .map((one) => ({ name: one.string('Name'), isChanged: one.boolean('Changed') })),
      data: json.objects('Data').map((one) => ({
        kind: one.word('Kind', ['secret', 'config']),
        id: one.string('ID'),
        sourceId: one.string('SourceID'),
        labels: one.stringMap('Labels'),
      })),
      removedLast: json.strings('RemovedLast'),
      prunedNetworks: json.strings('PrunedNetworks'),
      rollsBackOnFailure: json.boolean('RollbackOnFailure'),
      isRollback: json.boolean('Rollback'),
    },
  };
}

function readRelease(json: Fields): NewRelease {
  return {
    cause: json.string('Cause'),
    changes: json.string('Changes'),
    origin: {
      folder: json.string('Folder'),
      repository: json.string('Repository'),
      commit: json.string('Commit'),
      isModified: json.boolean('Modified'),
    },
    images: json.strings('Images'),
    specs: json.bytes('Specs'),
    foundSpecs: json.bytes('FoundSpecs'),
    after: json.unsigned('After'),
    dropped: json.strings('Dropped'),
  };
}

async function readPlanned(
  json: Fields,
  backend: ServiceBackend,
  context: CallContext,
): Promise<PlannedService> {
  const action = json.word('Action', ['create', 'update', 'replace']);
  const id = json.string('ID');
  const sent = { json: json.section('Spec'), auth: json.string('RegistryAuth') || undefined };
  if (action !== 'update') {
    return { action, id, spec: (await pinnedCreation(sent, backend, context)).spec };
  }
  const stored = await backend.node
    .control()
    .getService({ ref: id, insertDefaults: false }, context)
    .catch((error: unknown) => {
      throw error instanceof SkeinError && error.kind === 'not-found'
        ? new SkeinError('conflict', 'stack-changed', `${error.message}: plan again`, { cause: error })
        : error;
    });
  const asked = { ...sent, stored, authFrom: '', resolvesImage: json.boolean('ResolveImage') };
  return { action, id, spec: (await pinnedUpdate(asked, backend, context)).spec };
}
