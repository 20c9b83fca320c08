// Turns the API's lists into the rows of `skein top`: use and reservations added up, and the leader's worst finding about each.
// Pure.
import type { DomainList } from '../../shared/api/domain_list.ts';
import type { ClusterFigures, NodeUse, TaskUse } from '../../shared/api/figures.ts';
import type { FindingJson } from '../../shared/api/findings.ts';
import { isAboutNode, isAboutService } from '../../shared/api/findings_reading.ts';
import type { Service, SwarmNode, Task } from '../client/types.ts';
import { ago } from '../../shared/formats/units.ts';
import { familiarImage } from '../image/reference.ts';
import { isStopped } from '../stack/model.ts';
import { faultText } from './findings.ts';

/** A task stays in the list for so long after it has failed, ms. */
const RECENT_MS = 60_000;
const ENDED: readonly string[] = ['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned'];

export interface Snapshot {
  readonly nodes: readonly SwarmNode[];
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  readonly figures: ClusterFigures;
  readonly domains: DomainList;
  readonly findings: readonly FindingJson[];
}

interface Common {
  readonly ID: string;
  readonly Name: string;
  /** In use; null while nothing was measured. */
  readonly NanoCPUs: number | null;
  readonly MemoryBytes: number | null;
  /** Of a node or service: its worst finding. Of a task: its error. Empty without one. */
  readonly Fault: string;
}

export interface NodeRow extends Common {
  readonly Kind: 'node';
  /** Its role while it takes tasks, else why it does not. */
  readonly State: string;
  readonly Availability: string;
  readonly Running: number;
  readonly TotalNanoCPUs: number;
  readonly TotalMemoryBytes: number;
  readonly ReservedNanoCPUs: number;
  readonly ReservedMemoryBytes: number;
  readonly DiskShare: number | null;
}

export interface ServiceRow extends Common {
  readonly Kind: 'service';
  readonly Running: number;
  readonly Desired: number;
  readonly Global: boolean;
  readonly TTY: boolean;
  /** An update under way, the progress of a job, or the image. */
  readonly Note: string;
}

export interface TaskRow extends Common {
  readonly Kind: 'task';
  readonly ServiceID: string;
  readonly NodeID: string;
  readonly Node: string;
  readonly State: string;
  readonly Note: string;
}

export type Row = NodeRow | ServiceRow | TaskRow;

export interface Rows {
  readonly Nodes: readonly NodeRow[];
  readonly Services: readonly ServiceRow[];
  /** Those that are meant to run, and recent failures. */
  readonly Tasks: readonly TaskRow[];
}

export function rowsOf({ nodes, services, tasks, figures, domains, findings }: Snapshot, now: number): Rows {
  const nodeUse = new Map(figures.Nodes.map((use) => [use.ID, use]));
  const taskUse = new Map(figures.Tasks.map((use) => [use.ID, use]));
  const names = new Map([
    ...nodes.map((node) => [node.ID, nameOf(node)] as const),
    ...services.map(({ ID, Spec }) => [ID, Spec.Name] as const),
  ]);
  const Tasks = tasks
    .filter((task) => !['shutdown', 'remove'].includes(task.DesiredState) || hasJustFailed(task, now))
    .map((task) => taskRow(task, names, taskUse.get(task.ID), now));
  const ofService = Map.groupBy(Tasks, ({ ServiceID }) => ServiceID);
  const onNode = Map.groupBy(tasks.filter(holdsResources), ({ NodeID = '' }) => NodeID);
  const nodeFault = (node: SwarmNode) =>
    faultText(findings.filter((finding) => isAboutNode(finding, { ID: node.ID, Name: nameOf(node) })));
  const serviceFault = ({ ID, Spec: { Name } }: Service) =>
    faultText(findings.filter((finding) => isAboutService(finding, { ID, Name }, domains.Domains)));
  return {
    Nodes: nodes.map((node) =>
      nodeRow(node, onNode.get(node.ID) ?? [], nodeUse.get(node.ID), nodeFault(node)),
    ),
    Services: services.map((service) =>
      serviceRow(service, ofService.get(service.ID) ?? [], serviceFault(service)),
    ),
    Tasks,
  };
}

function nameOf({ ID, Description }: SwarmNode): string {
  return Description?.Hostname || ID;
}

function hasJustFailed({ Status: { State, Timestamp = '' } }: Task, now: number): boolean {
  return (State === 'failed' || State === 'rejected') && now - Date.parse(Timestamp) < RECENT_MS;
}

function holdsResources({ Status: { State } }: Task): boolean {
  return State !== 'new' && State !== 'pending' && !ENDED.includes(State);
}

function taskRow(
  task: Task,
  names: ReadonlyMap<string, string>,
  use: TaskUse | undefined,
  now: number,
): TaskRow {
  const { ID, ServiceID, NodeID = '', Slot, Status } = task;
  const Node = names.get(NodeID) ?? NodeID;
  const current = holdsResources(task) ? use : undefined;
  return {
    Kind: 'task',
    ID,
    Name: `${names.get(ServiceID) ?? ServiceID}.${Slot || Node}`,
    ServiceID,
    NodeID,
    Node,
    State: task.WaitsForData ? 'waiting' : Status.State,
    NanoCPUs: current?.NanoCPUs ?? null,
    MemoryBytes: current?.MemoryBytes ?? null,
    Fault: Status.Err ?? '',
    Note: ago(Status.Timestamp, now).toLowerCase(),
  };
}

function serviceRow(
  { ID, Spec, ServiceStatus, UpdateStatus }: Service,
  tasks: readonly TaskRow[],
  fault: string,
): ServiceRow {
  const { RunningTasks: Running = 0, DesiredTasks: Desired = 0 } = ServiceStatus ?? {};
  const { Global, GlobalJob, ReplicatedJob } = Spec.Mode ?? {};
  const { State: update = '', Message = update } = UpdateStatus ?? {};
  const isJob = (GlobalJob ?? ReplicatedJob) !== undefined;
  const running = isJob
    ? `job, ${ServiceStatus?.CompletedTasks ?? 0} completed`
    : familiarImage(Spec.TaskTemplate.ContainerSpec.Image);
  const usual = isStopped(Spec) ? 'stopped' : running;
  const isUpdating = update === 'updating' || update === 'rollback_started';
  const measured = tasks.filter(({ NanoCPUs }) => NanoCPUs !== null);
  return {
    Kind: 'service',
    ID,
    Name: Spec.Name,
    Running,
    Desired: ReplicatedJob?.TotalCompletions ?? Desired,
    Global: (Global ?? GlobalJob) !== undefined,
    TTY: Spec.TaskTemplate.ContainerSpec.TTY === true,
    NanoCPUs: measured.length === 0 ? null : sum(measured, ({ NanoCPUs }) => NanoCPUs),
    MemoryBytes: measured.length === 0 ? null : sum(measured, ({ MemoryBytes }) => MemoryBytes),
    Fault: fault,
    Note: isUpdating ? Message : usual,
  };
}

function nodeRow(
  node: SwarmNode,
  held: readonly Task[],
  measured: NodeUse | undefined,
  fault: string,
): NodeRow {
  // The last reports of a lost node stay in the store, but say nothing about now.
  const [tasks, use] = node.Status.State === 'down' ? [[], undefined] : [held, measured];
  return {
    Kind: 'node',
    ID: node.ID,
    Name: nameOf(node),
    State: stateOf(node),
    Availability: node.Spec.Availability,
    Running: tasks.filter(({ Status }) => Status.State === 'running').length,
    NanoCPUs: use?.NanoCPUs ?? null,
    MemoryBytes: use?.MemoryBytes ?? null,
    TotalNanoCPUs: node.Description?.Resources?.NanoCPUs ?? 0,
    TotalMemoryBytes: node.Description?.Resources?.MemoryBytes ?? 0,
    ReservedNanoCPUs: sum(tasks, ({ Spec }) => Spec.Resources?.Reservations?.NanoCPUs),
    ReservedMemoryBytes: sum(tasks, ({ Spec }) => Spec.Resources?.Reservations?.MemoryBytes),
    DiskShare: use?.TotalDiskBytes ? use.DiskBytes / use.TotalDiskBytes : null,
    Fault: fault,
  };
}

function stateOf({ Status, Spec, ManagerStatus, DrainDeadline }: SwarmNode): string {
  if (Status.State !== 'ready') {
    return Status.State ?? 'unknown';
  }
  if (DrainDeadline !== undefined) {
    return 'draining';
  }
  if (Spec.Availability !== 'active') {
    return Spec.Availability === 'drain' ? 'drained' : 'paused';
  }
  return ManagerStatus?.Leader ? 'leader' : Spec.Role;
}

function sum<T>(items: readonly T[], amount: (item: T) => number | null | undefined): number {
  return items.reduce((total, item) => total + (amount(item) ?? 0), 0);
}
