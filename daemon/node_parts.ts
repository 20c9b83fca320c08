// Builds the daemon's life in a cluster: its node, with an agent and perhaps a manager. `parts.ts` puts them in order.
import { join } from 'node:path';
import { Enrolment } from '../shared/enrolment/enrolment.ts';
import { assert } from '../shared/errors.ts';
import type { CurrentIdentity } from '../shared/identity/identity.ts';
import type { Logger } from '../shared/log.ts';
import { DirectChannels } from '../shared/rpc/channels/direct_channel.ts';
import { caMethods } from '../shared/wire/methods/ca.ts';
import type { EventBus } from '../worker/events/event_bus.ts';
import type { DaemonOptions } from './flags/options.ts';
import { AccessBook } from './access/access_book.ts';
import { copyClusterEvents } from './node/cluster_events.ts';
import { connectLocalManager, withFollowers } from './node/local_manager.ts';
import { ManagerProcess } from './node/manager_process.ts';
import { SwarmNode } from './node/swarm_node.ts';
import { type AgentParts, type AgentView, createAgent, endRemains } from './workload/agent.ts';

export interface NodeParts extends AgentView {
  readonly node: SwarmNode;
  readonly directChannels: DirectChannels;
  readonly accessBook: AccessBook;
}

/** @returns the node, and the tasks of the agent that it runs now */
export function createNode(
  agentParts: AgentParts,
  events: EventBus,
  log: Logger,
  options: DaemonOptions,
): NodeParts {
  const { clock, random, describe } = agentParts;
  const { root, execRoot, logLevel, dataPathPort } = options;
  let current: AgentView | undefined;
  let member: CurrentIdentity | undefined;
  const directChannels = new DirectChannels({
    clock,
    random,
    open: (nodeId) => node.openChannel(nodeId),
    identity: () => {
      assert(member !== undefined, 'a node with channels is in a cluster');
      return member;
    },
  });
  const accessBook = new AccessBook({ clock, log });
  const node: SwarmNode = new SwarmNode(
    {
      clock,
      random,
      log: log.child({ part: 'node' }),
      enrolment: new Enrolment({ clock, random, caMethods }),
      createAgent: (identity, state) => {
        const agent = createAgent(agentParts, { root, identity, state });
        [current, member] = [agent, identity];
        return agent;
      },
      describe: () => describe(''),
      endRemains: () => endRemains(agentParts, { root }),
      onNoManager: () => accessBook.clear(),
      createManager: (listeners) =>
        new ManagerProcess(
          { clock, log, takeDirect: (ticket, socket) => directChannels.take(ticket, socket) },
          { entry: join(import.meta.dirname, '..', 'manager', 'main.js'), ...listeners },
        ),
      connectLocal: (socket) =>
        withFollowers(connectLocalManager(clock, socket), [
          ({ control }, signal) => copyClusterEvents({ clock, log, events }, control, signal),
          ({ accessFeed }, signal) => accessBook.follow(accessFeed, signal),
        ]),
    },
    { root, managerSocket: join(execRoot, 'manager.sock'), logLevel, dataPathPort },
  );
  return {
    node,
    accessBook,
    directChannels,
    tasks: () => current?.tasks() ?? [],
    task: (id) => current?.task(id),
    startTask: (id) => current?.startTask(id),
    unsentStates: () => current?.unsentStates() ?? 0,
  };
}
