// Builds the agent and its parts: task database, task manager and connections to managers. The node builds a new one
// each time it enters a cluster.
import { rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import type { Clock } from '../../shared/clock.ts';
import { parseCertificates } from '../../shared/identity/certificate.ts';
import type { CurrentIdentity } from '../../shared/identity/identity.ts';
import type { Logger } from '../../shared/log.ts';
import type { NodeDescription } from '../../shared/model/node.ts';
import type { ContainerTask, TaskStatus } from '../../shared/model/task.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import type { Random } from '../../shared/random.ts';
import { joinDirectly } from '../../shared/rpc/channels/direct_channel.ts';
import { Agent } from '../../worker/agent/agent.ts';
import { ChannelJoiner } from '../../worker/agent/channel_joiner.ts';
import { ElectionListener } from '../../worker/agent/election_listener.ts';
import { FigureReporter } from '../../worker/agent/figure_reporter.ts';
import { LogPublisher } from '../../worker/agent/log_publisher.ts';
import { TaskDatabase } from '../../worker/agent/task_database.ts';
import { TaskManager } from '../../worker/agent/task_manager.ts';
import type { AddressClaims } from '../../worker/address_claim/api.ts';
import { EntryNode } from '../../worker/entry/entry_node.ts';
import type { ClusterImages } from '../../worker/image/cluster/cluster_images.ts';
import type { RequestFiles } from '../../worker/kept_logs/request_files.ts';
import type { Sampler } from '../../worker/measures/sampler.ts';
import type { LinuxNetworkPlane } from '../../worker/network/plane.ts';
import type { DomainProxy } from '../../worker/proxy/api.ts';
import type { DatabaseWatch } from '../../worker/volume/databases/database_watch.ts';
import type { ServerGuard } from '../../worker/volume/databases/server_guard.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';
import { TaskNetworks } from '../../worker/user_network/task_networks.ts';
import type { UserNetworks } from '../../worker/user_network/user_networks.ts';
import type { LocalVolumes } from '../../worker/volume/local_volumes.ts';
import type { DataMarks } from '../../worker/volume/marks/data_marks.ts';
import type { NodeMirrors } from '../../worker/volume/mirror/node_mirrors.ts';
import { NodeData } from '../../worker/volume/node_data.ts';
import { hostOf } from '../host/addresses.ts';
import { routeTo } from '../node/entry.ts';
import { taskMeasurer } from './figures.ts';
import { ManagerConnections } from './manager_connections.ts';
import type { NodeNetwork } from './node_network.ts';
import type { NodeState } from '../node/state_file.ts';
import type { AgentHandle } from '../node/membership.ts';
import type { KeptLogs } from '../../worker/kept_logs/kept_logs.ts';

export interface AgentParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly images: ClusterImages;
  readonly volumes: LocalVolumes;
  readonly marks: DataMarks;
  readonly mirrors: NodeMirrors;
  readonly databases: DatabaseWatch;
  readonly servers: ServerGuard;
  readonly runtime: ContainerRuntime;
  readonly keptLogs: KeptLogs;
  readonly requests: RequestFiles;
  readonly sampler: Sampler;
  readonly claims: AddressClaims;
  readonly network: NodeNetwork;
  readonly proxy: DomainProxy;
  readonly userNetworks: UserNetworks;
  readonly describe: (trustRootPem: string) => NodeDescription;
  /** Serves a client that reaches this node through a manager. */
  readonly acceptChannel: (stream: Duplex, manager: ManagerPeer) => void;
}

/** What other parts of the daemon may see of the agent. */
export interface AgentView {
  readonly tasks: () => readonly ContainerTask[];
  readonly task: (id: string) => ContainerTask | undefined;
  /** Undefined unless the task is a one-off command that waits for its client. */
  readonly startTask: (id: string) => Promise<TaskStatus> | undefined;
  /** States of tasks that the leader has not confirmed yet. */
  readonly unsentStates: () => number;
}

/** Where a node keeps what it runs. */
export interface NodePlace {
  readonly root: string;
}

export interface AgentPlace extends NodePlace {
  readonly identity: CurrentIdentity;
  readonly state: NodeState;
}

/**
 * @returns an agent that is not started. `start` first takes over the tasks that still run, then it looks for the
 * leader.
 */
export function createAgent(parts: AgentParts, place: AgentPlace): AgentHandle & AgentView {
  const { clock, random, log, runtime } = parts;
  const { identity, root } = place;
  let { state } = place;
  const { nodeId, rootPem } = identity.get();
  const description = parts.describe(rootPem);
  const { network, tasks, entry } = localParts(parts, { root }, { nodeId, description });
  const connections = new ManagerConnections({
    clock,
    identity,
    route: (address) => routeTo(address, state, identity.get().role),
  });
  const agent = new Agent(
    {
      clock,
      random,
      log,
      dialer: connections,
      tasks,
      network,
      absence: network.absence,
      entry,
      claims: parts.claims,
      volumes: new NodeData({ clock, databases: parts.databases, volumes: parts.volumes, tasks }),
      marks: parts.marks,
      channels: new ChannelJoiner({
        log,
        dial: (address) => connections.channels(address),
        dialDirectly: (invitation) => joinDirectly({ clock, identity }, invitation),
        accept: parts.acceptChannel,
      }),
      elections: new ElectionListener({
        clock,
        random,
        log,
        dial: (address) => connections.elections(address),
      }),
      figures: new FigureReporter({
        clock,
        log,
        dial: (address) => connections.figures(address),
        measure: taskMeasurer(parts, tasks, nodeId),
      }),
      logs: new LogPublisher({ clock, log, tasks, runtime }, { nodeId }),
    },
    { nodeId, description, ...addressesIn(state) },
  );
  agent.onSession(({ logRetention }) => parts.keptLogs.setRetention(logRetention));
  const stopSharing = shareImages(parts.images, agent, connections);
  const describeAgain = () => agent.describe(parts.describe(identity.get().rootPem));
  const stopPlugins = parts.volumes.plugins.onChange(describeAgain);
  const stopMirrors = parts.mirrors.onChange(describeAgain);
  const stopIdentity = identity.onChange((renewed) => {
    // A node trusts two roots only during a rotation. It then opens a new session with its new certificate, because
    // the end of the rotation would cut all older sessions at once.
    if (parseCertificates(renewed.rootPem).length > 1) {
      agent.reconnect(parts.describe(renewed.rootPem));
    } else {
      agent.describe(parts.describe(renewed.rootPem));
    }
  });
  const unsubscribe = () => {
    stopPlugins();
    stopMirrors();
    stopIdentity();
  };
  return {
    onSession: (listener) => agent.onSession(listener),
    connection: () => agent.connection(),
    move: (next) => {
      state = next;
      agent.move(addressesIn(next));
      // Connections from a lost address would only time out.
      connections.close();
    },
    checkNetworks: () => network.report(),
    homesOf: async (names, signal) => {
      const connection = agent.connection();
      if (connection.state !== 'connected') {
        return [];
      }
      const leader = connections.dataCatalog(connection.managerAddress);
      return (await leader.locateData({ names }, { peer: { kind: 'local' }, signal })).homes;
    },
    isMounted: async (name, signal) => {
      const connection = agent.connection();
      if (connection.state !== 'connected') {
        return undefined;
      }
      const leader = connections.dataCatalog(connection.managerAddress);
      const question = { names: [name], asksForUse: true };
      return (await leader.locateData(question, { peer: { kind: 'local' }, signal })).isMounted;
    },
    tasks: () => tasks.list(),
    task: (id) => tasks.get(id),
    startTask: (id) => tasks.startForClient(id),
    unsentStates: () => agent.statuses.size,
    start: async () => {
      await parts.network.started();
      await tasks.start();
      await agent.start();
      network.tunnels.start(() => agent.connection().state === 'connected');
    },
    stop: async () => {
      unsubscribe();
      await agent.stop();
      await entry.stop();
      await tasks.stop();
      await stopSharing();
      connections.close();
    },
    shutDown: async () => {
      await agent.bidFarewell();
      await Promise.all([entry.end(), tasks.shutDown()]);
    },
    handOver: () => agent.handOver(),
    leave: async () => {
      unsubscribe();
      await agent.leave();
      await entry.end();
      await tasks.endAll();
      await tasks.stop();
      await parts.mirrors.halt();
      await parts.requests.eraseAll();
      await parts.keptLogs.eraseAll();
      await stopSharing();
      await parts.network.leave();
      connections.close();
      await rm(join(root, 'agent'), { recursive: true, force: true });
    },
  };
}

function addressesIn({ managers, advertiseAddress, dataPathAddress }: NodeState) {
  return { managers, address: hostOf(advertiseAddress), vtepAddress: dataPathAddress };
}

/** Lets the node's images follow the agent to each leader. @returns a function that ends this */
function shareImages({ leader }: ClusterImages, agent: Agent, connections: ManagerConnections) {
  return leader.connect({
    session: () => {
      const connection = agent.connection();
      return connection.state === 'connected' ? connection : undefined;
    },
    onSession: (listener) => agent.onSession(listener),
    catalog: (address) => connections.imageCatalog(address),
    relay: (address) => connections.imageRelay(address),
  });
}

/** What works without a cluster: the tasks of this node, their networks, and the proxy. */
function localParts(
  {
    clock,
    log,
    images,
    volumes,
    marks,
    servers,
    runtime,
    proxy,
    userNetworks,
    network: { plane },
  }: AgentParts,
  { root }: NodePlace,
  { nodeId, description }: { readonly nodeId: string; readonly description: NodeDescription },
): { readonly network: LinuxNetworkPlane; readonly tasks: TaskManager; readonly entry: EntryNode } {
  const tasks = new TaskManager({
    clock,
    log,
    runtime,
    images: images.forAgent,
    network: new TaskNetworks({ plane, networks: userNetworks }),
    volumes,
    marks,
    servers,
    database: new TaskDatabase({ log }, { root }),
    genericResources: description.resources.generic,
    node: () => ({
      id: nodeId,
      hostname: hostname(),
      os: description.platform.os,
      architecture: description.platform.architecture,
    }),
  });
  return { network: plane, tasks, entry: new EntryNode({ clock, log, proxy, network: plane.entry }) };
}

/**
 * Ends the tasks of a node that leaves a cluster which this process has not entered, for example because it is
 * locked.
 */
export async function endRemains(parts: AgentParts, place: NodePlace): Promise<void> {
  const { tasks, entry } = localParts(parts, place, { nodeId: '', description: parts.describe('') });
  await parts.network.started();
  await entry.end();
  await tasks.start();
  await tasks.endAll();
  await tasks.stop();
  await parts.mirrors.halt();
  await parts.requests.eraseAll();
  await parts.keptLogs.eraseAll();
  parts.claims.leave();
  await parts.network.leave();
  await rm(join(place.root, 'agent'), { recursive: true, force: true });
}
