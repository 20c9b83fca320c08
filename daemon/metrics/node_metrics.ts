// Puts `/metrics` together from the daemon's parts: containers, machine, daemon, proxy, and the manager if the node is one.
import { hostname } from 'node:os';
import type { Clock } from '../../shared/clock.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import { labelText, metric, seriesBy, tallyMetrics } from '../../shared/metrics/exposition.ts';
import { ProcessMetrics } from '../../shared/metrics/process_metrics.ts';
import { type MachineCounters, readMachine } from '../../worker/measures/machine_counters.ts';
import { SKEIN_VERSION } from '../api/version.ts';
import type { DaemonParts } from '../parts.ts';
import { containerMetrics, type MeasuredContainer } from './container_metrics.ts';
import { proxyMetrics } from './proxy_metrics.ts';

/** Readers within this time get the same text. That limits what a flood on the metrics port can cost. */
const SHARED_MS = 1_000;

export interface NodeMetricsDependencies {
  readonly clock: Clock;
  readonly parts: DaemonParts;
}

export class NodeMetrics implements Startable {
  private readonly dependencies: NodeMetricsDependencies;
  private readonly root: string;
  private readonly process: ProcessMetrics;
  private shared: Promise<Buffer> | undefined;

  constructor(dependencies: NodeMetricsDependencies, { root }: { readonly root: string }) {
    this.dependencies = dependencies;
    this.root = root;
    this.process = new ProcessMetrics(dependencies, { prefix: 'skein_daemon' });
  }

  async start(): Promise<void> {
    // Nothing is measured before the first read.
  }

  async stop(): Promise<void> {
    this.process.stop();
  }

  readonly read = (): Promise<Buffer> => {
    this.shared ??= this.write().finally(() => {
      this.dependencies.clock.after(SHARED_MS, () => {
        this.shared = undefined;
      });
    });
    return this.shared;
  };

  private async write(): Promise<Buffer> {
    const { parts } = this.dependencies;
    const [containers, machine, proxy, manager] = await Promise.all([
      measureContainers(parts),
      readMachine(this.root),
      proxyMetrics(parts),
      // A worker has no manager. A manager that is stuck must not hide the node's other metrics.
      parts.node.managerMetrics().catch(() => ''),
    ]);
    const texts = [
      ...containerMetrics(containers),
      machineMetrics(machine),
      daemonMetrics(parts),
      proxy,
      this.process.read(),
      metric('skein_manager_up', '1 if a manager runs on this node and answers.', Number(manager !== '')),
      manager,
    ];
    return Buffer.concat(texts.map((text) => Buffer.from(text)));
  }
}

async function measureContainers({
  containers,
  taskContainers,
  measures,
}: DaemonParts): Promise<readonly MeasuredContainer[]> {
  const views = [...containers.list().map((one) => one.view()), ...taskContainers.list()].filter(
    ({ pid }) => pid !== 0,
  );
  if (views.length === 0) {
    return [];
  }
  const samples = await measures.now(views.map(({ taskId, record }) => taskId ?? record.id));
  return views.flatMap(({ taskId, record: { id, name, config, startedAt, restartCount } }) => {
    const sample = samples.get(taskId ?? id);
    const { image, labels } = config.spec;
    const limitNanoCpus = config.resources?.limits.nanoCpus ?? 0;
    return sample === undefined
      ? []
      : [{ ...sample, id, name, image, labels, startedAt, restarts: restartCount, limitNanoCpus }];
  });
}

/** Not under node_exporter's names, because many nodes run that too. */
function machineMetrics(machine: MachineCounters): string {
  const modes = seriesBy('mode', { busy: machine.busySeconds, idle: machine.idleSeconds });
  return [
    metric('machine_cpu_cores', 'Processors of the machine.', machine.processors),
    metric('machine_memory_bytes', 'Memory of the machine.', machine.totalMemoryBytes),
    metric('skein_node_cpu_seconds_total', 'Time of all processors.', modes),
    metric('skein_node_memory_used_bytes', 'Memory that is not available.', machine.memoryBytes),
    metric('skein_node_disk_used_bytes', 'In use on the file system of --root.', machine.diskBytes),
    metric('skein_node_disk_size_bytes', 'Usable size of that file system.', machine.totalDiskBytes),
    metric('skein_node_load1', 'Load average of one minute.', machine.load),
  ].join('');
}

function daemonMetrics({ node, images, network, events, unsentStates }: DaemonParts): string {
  const info = labelText({ node_id: node.status().nodeId, node_name: hostname(), version: SKEIN_VERSION });
  const files = process.getActiveResourcesInfo().filter((kind) => kind.startsWith('FSReq')).length;
  const queues = seriesBy('queue', { task_states: unsentStates(), events: events.backlog, files });
  const { repairs } = network.plane.drift.counts;
  return [
    metric('skein_node_info', 'Names this node. Always 1.', [[info, 1]]),
    metric('skein_daemon_queue_length', 'Items that wait in the daemon.', queues),
    tallyMetrics('skein_image_pull', 'Pulls from registries', images.pullTally),
    metric('skein_network_repairs_total', 'Differences in the kernel that skeind repaired.', repairs),
    metric(
      'skein_network_problems',
      'Silent tunnels, and other problems that skeind cannot repair.',
      network.plane.problems.length,
    ),
  ].join('');
}
