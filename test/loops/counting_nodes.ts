// Nodes whose marks count, for the leader's real control loops. Each has the agent's real guard and reports, on a simulated
// disk. All data begins on n1.
import { countsOn, expectedCounts } from '../../manager/data/homes/counts.ts';
import { silentLogger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { VolumeTeller } from '../../worker/agent/volume_teller.ts';
import { DataDisk } from '../sim/machine/data_disk.ts';
import { Volumes } from '../sim/machine/volumes.ts';
import { taskSpec } from '../support/objects.ts';
import { OperatedLoops } from './operated.ts';

const VOLUMES_PER_SERVICE = 10;
/** Reports and orders have gone to and fro by then. */
const SETTLE_MS = 5_000;

interface Agent {
  readonly disk: DataDisk;
  readonly volumes: Volumes;
  readonly teller: VolumeTeller;
}

export class CountingNodes {
  readonly loops = new OperatedLoops();
  private readonly agents = new Map<Id, Agent>();

  async start(): Promise<void> {
    this.loops.volumes.marks.connect((nodeId, orders) => this.agents.get(nodeId)?.teller.obey(orders));
    await this.loops.start(1);
    await this.boot('n1', new DataDisk());
  }

  async stop(): Promise<void> {
    for (const nodeId of [...this.agents.keys()]) {
      this.unplug(nodeId);
    }
    await this.loops.stop();
  }

  disk(nodeId: Id): DataDisk {
    return this.agent(nodeId).disk;
  }

  /** The node registers with this disk, as the dispatcher takes that. A new id joins the cluster. */
  async boot(nodeId: Id, disk: DataDisk, hostname = nodeId): Promise<void> {
    const { clock, volumes: places, store } = this.loops;
    this.agents.get(nodeId)?.teller.stop();
    const volumes = new Volumes({ clock, log: silentLogger }, { name: nodeId, data: disk, kept: new Map() });
    const teller = new VolumeTeller({ clock, log: silentLogger, volumes, marks: volumes.marks });
    this.agents.set(nodeId, { disk, volumes, teller });
    teller.start();
    const report = await teller.all();
    await this.loops.setNode(nodeId, { state: 'ready' });
    await store.update((tx) => {
      const node = tx.get('node', nodeId);
      if (node?.description !== undefined) {
        tx.update('node', { ...node, description: { ...node.description, hostname } });
      }
    });
    places.replace(nodeId, report?.volumes);
    places.marks.replace(nodeId, report?.marks ?? []);
    teller.obey(expectedCounts(store.view, nodeId));
    teller.opened((message) => {
      if (message.kind === 'volumes') {
        places.change(nodeId, message.volumes, message.removed);
        places.marks.replace(nodeId, message.marks ?? places.marks.on(nodeId));
      }
    });
    await clock.advance(SETTLE_MS);
  }

  /** The host goes without a word. */
  unplug(nodeId: Id): DataDisk {
    const { teller, disk } = this.agent(nodeId);
    teller.stop();
    this.agents.delete(nodeId);
    return disk;
  }

  /** The disk gets its next counter, and the leader never hears of it. */
  async raiseUnheard(nodeId: Id, name: string): Promise<void> {
    const { teller, volumes, disk } = this.agent(nodeId);
    const note = disk.noteFile.get(name);
    teller.closed();
    await volumes.marks.count(note === undefined ? [] : [{ name, mark: note.mark, accepts: 'marked' }]);
  }

  /** The harness starts its task by itself, so the node claims the data afterwards. */
  async createWriter(service: string, names: readonly string[]): Promise<void> {
    const mounts = names.map((source) => ({
      type: 'volume' as const,
      source,
      target: `/${source}`,
      readOnly: false,
    }));
    const task = taskSpec({ container: { ...taskSpec().container, mounts } });
    await this.loops.create(service, { mode: { kind: 'replicated', replicas: 1 }, task });
    for (const running of this.loops.running(service)) {
      const { volumes } = this.agent(running.nodeId);
      volumes.mount(running);
      await volumes.marks.claim({ taskId: running.id, data: running.data ?? [], names, kept: [] });
    }
    await this.loops.clock.advance(SETTLE_MS / 10);
  }

  private agent(nodeId: Id): Agent {
    const agent = this.agents.get(nodeId);
    if (agent === undefined) {
      throw new Error(`${nodeId} does not run`);
    }
    return agent;
  }
}

/** What the leader stores in this time of the virtual clock, while one node writes so many volumes and nothing else happens. */
export async function idleCommits(volumes: number, idleMs: number) {
  const nodes = new CountingNodes();
  const { store, clock } = nodes.loops;
  await nodes.start();
  for (let first = 0; first < volumes; first += VOLUMES_PER_SERVICE) {
    const names = Array.from({ length: VOLUMES_PER_SERVICE }, (_, index) => `data${first + index}`);
    await nodes.createWriter(`db${first}`, names);
  }
  await clock.advance(SETTLE_MS);
  const before = store.version;
  await clock.advance(idleMs);
  const counts = countsOn(store.view, 'n1').map(({ count }) => count);
  const result = {
    commits: store.version - before,
    counters: counts.length,
    lowestCount: Math.min(...counts),
  };
  await nodes.stop();
  return result;
}
