// /skein/volumes lists the data of all nodes. /skein/volumes/release gives up a home, and /skein/volumes/use chooses one.
// /skein/volumes/sizes is how a manager asks each node. /skein/volumes/of-stack serves `stack rm`, and /skein/volumes/shipped
// the plan of a deploy.
import type { FastifyInstance } from 'fastify';
import { PROJECT_PATH_LABEL } from '../../../shared/api/shipped_files.ts';
import { EXTERNAL_LABEL } from '../../../shared/api/stack_names.ts';
import { eachOf } from '../../../shared/async/each_of.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { Fields } from '../../../shared/json_fields.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { type DataCopy, isAway } from '../../../shared/protocol/data.ts';
import { dataSizes, MEASURE_MS, UNKNOWN_SIZE } from '../../../worker/volume/data_sizes.ts';
import { shippedState } from '../../../worker/volume/shipped/receive.ts';
import { ownCopies } from '../access/own_data.ts';
import { askNode } from '../remote/ask_node.ts';
import { body, callContext, Query } from '../request.ts';
import { nameOldLeader } from '../swarm/advice.ts';
import { writeMirrorFacts } from './mirrors.ts';
import { removeVolume } from './remove_volume.ts';
import type { VolumeBackend } from './volumes.ts';

const MAX_NODES_AT_ONCE = 64;
/** For the answers of all nodes. */
const SIZES_MS = MEASURE_MS + 3_000;

export function clusterVolumeRoutes(app: FastifyInstance, { node, volumes }: VolumeBackend): void {
  app.get('/skein/volumes', async (request, reply) => {
    const [control, context, query] = [node.control(), callContext(reply), new Query(request)];
    const { copies, omitted, setAside } = await control
      .listData({ node: query.string('node') }, context)
      .catch(nameOldLeader("listing the cluster's volumes", control, context));
    const measured = query.boolean('size') ? await ownCopies(copies, control, context) : [];
    const sizes = await withTimeLimit(
      { clock: systemClock, limitMs: SIZES_MS, signal: context.signal },
      (signal) => sizesOf(measured, signal),
    );
    return {
      Copies: copies.map((copy) => writeCopy(copy, sizes.get(copy))),
      Omitted: omitted,
      SetAside: setAside?.map(({ hostname, path, names, bytes }) => ({
        Hostname: hostname,
        Path: path,
        Names: names,
        Bytes: bytes,
      })),
    };
  });

  app.post('/skein/volumes/release', async (request, reply) => {
    const [control, context, asked] = [node.control(), callContext(reply), body(request, 'Release')];
    const dryRun = new Query(request).boolean('dryRun');
    const { notes } = await control
      .releaseData({ names: asked.strings('Names'), node: asked.string('Node'), dryRun }, context)
      .catch(nameOldLeader('releasing a volume', control, context));
    return { Notes: notes };
  });

  app.post('/skein/volumes/use', async (request, reply) => {
    const [control, context, asked] = [node.control(), callContext(reply), body(request, 'Use')];
    const dryRun = new Query(request).boolean('dryRun');
    const { notes } = await control
      .useData({ names: asked.strings('Names'), node: asked.string('Node'), dryRun }, context)
      .catch(nameOldLeader('choosing a copy', control, context));
    return { Notes: notes };
  });

  app.post('/skein/volumes/sizes', async (request) => ({
    Sizes: await dataSizes(systemClock, volumes, body(request, 'SizesRequest').strings('Names')),
  }));

  // With `?node=`, a manager forwards these four there.
  app.get('/skein/volumes/shipped', async (request, reply) => {
    const { mountpoint } = await volumes.inspect(new Query(request).string('name'));
    return shippedState(mountpoint, callContext(reply).signal);
  });

  app.get('/skein/volumes/of-stack', (request) => namesOfStack(new Query(request)));

  app.post('/skein/volumes/of-stack', async (request, reply) => {
    const query = new Query(request);
    if ((await namesOfStack(query)).Names.includes(query.string('name'))) {
      const { name, labels } = await volumes.inspect(query.string('name'));
      await volumes.relabel(name, { ...labels, [EXTERNAL_LABEL]: 'true' });
    }
    return reply.code(204).send();
  });

  app.delete('/skein/volumes/of-stack', async (request, reply) => {
    const query = new Query(request);
    if ((await namesOfStack(query)).Names.includes(query.string('name'))) {
      await removeVolume({ node, volumes }, query.string('name'), {
        force: false,
        signal: callContext(reply).signal,
      });
    }
    return reply.code(204).send();
  });

  /** `Spared`: those that the stack has since called external, and without `?paths=1` those of its project's paths. */
  async function namesOfStack(query: Query): Promise<Record<'Names' | 'Spared', readonly string[]>> {
    const all = (await volumes.list()).filter(({ labels }) => labels[STACK_LABEL] === query.string('stack'));
    const sparesPaths = !query.boolean('paths');
    const spared = all.filter(
      ({ labels }) => (sparesPaths && PROJECT_PATH_LABEL in labels) || EXTERNAL_LABEL in labels,
    );
    return {
      Names: all.filter((volume) => !spared.includes(volume)).map(({ name }) => name),
      Spared: spared.map(({ name }) => name),
    };
  }

  /** A node that is away, late or of an earlier release leaves its sizes unknown. */
  async function sizesOf(copies: readonly DataCopy[], signal: AbortSignal) {
    const byNode = new Map<string, DataCopy[]>(copies.map(({ nodeId }) => [nodeId, []]));
    for (const copy of copies.filter(
      (one) => !isAway(one) && one.state !== 'shared' && one.state !== 'mirror',
    )) {
      byNode.get(copy.nodeId)?.push(copy);
    }
    const sizes = new Map<DataCopy, number | undefined>();
    await eachOf([...byNode], MAX_NODES_AT_ONCE, signal, async ([nodeId, there]) => {
      const names = there.map(({ name }) => name);
      const told = names.length === 0 ? [] : await ask(nodeId, names, signal).catch(() => []);
      for (const [index, copy] of there.entries()) {
        sizes.set(copy, told[index]);
      }
    }).catch(() => undefined);
    return sizes;
  }

  async function ask(
    nodeId: string,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly number[]> {
    if (nodeId === node.status().nodeId) {
      return dataSizes(systemClock, volumes, names);
    }
    const answer = await askNode(node.openChannel(nodeId), '/skein/volumes/sizes', { Names: names }, signal);
    return new Fields(answer ?? {}, 'Sizes').numbers('Sizes');
  }
}

function writeCopy(copy: DataCopy, size = UNKNOWN_SIZE): object {
  return {
    Name: copy.name,
    Type: isFolder(copy.name) ? 'folder' : 'volume',
    NodeID: copy.nodeId,
    Hostname: copy.hostname,
    NodeState: copy.absence || 'active',
    State: copy.state,
    Bytes: size,
    Users: copy.users,
    Replicas: copy.replicas,
    Apart: copy.apart,
    ...(copy.beganAt !== undefined && { BeganAt: new Date(copy.beganAt).toISOString() }),
    ...(copy.ways && {
      Ways: copy.ways.map(({ kind, text, commands }) => ({ Kind: kind, Text: text, Commands: commands })),
    }),
    ...(copy.outlivesNode && { OutlivesNode: true }),
    ...(copy.mirror && { Mirror: writeMirrorFacts(copy.mirror) }),
  };
}
