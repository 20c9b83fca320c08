// The shell of `skein doctor`. A working manager examines every node and the cluster. Any other node examines itself,
// because the doctor is needed most when the managers cannot be asked.
import { hostname } from 'node:os';
import { eachOf } from '../../shared/async/each_of.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { grantsAmong } from '../../shared/model/access.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Release } from '../../shared/model/stack.ts';
import type { ControlService } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { hasOutcome } from '../../shared/doctor/stack_checks.ts';
import { allTasks } from '../api/swarm/task_list.ts';
import { askNode } from '../api/remote/ask_node.ts';
import {
  checkCluster,
  checkImages,
  type ClusterState,
  imagesFor,
  unexamined,
  nameOf,
} from '../../shared/doctor/cluster_checks.ts';
import { examine, type ExamineDependencies, type ExamineOptions } from './examine.ts';
import { pullableFilter } from './pullable_images.ts';
import { type NodeFacts, readNodeFacts } from '../../shared/doctor/facts.ts';
import { type Finding, READ_LOG, type Report, SEVERITIES } from '../../shared/doctor/finding.ts';
import { checkClocks, checkPorts, type Examined } from '../../shared/doctor/link_checks.ts';
import { checkNode } from '../../shared/doctor/node_checks.ts';
import { allNodes, allServices } from '../api/swarm/paged_lists.ts';

/** Nodes that are examined at the same time. */
const MAX_NODES_AT_ONCE = 64;
/** Time for the managers' lists, and for one node's facts, ms. */
const ANSWER_MS = 15_000;
/** No further node is asked after this time, so that the report comes before the client gives up, ms. */
const ROUND_MS = 60_000;

export class Doctor {
  private readonly dependencies: ExamineDependencies;
  private readonly options: ExamineOptions;

  constructor(dependencies: ExamineDependencies, options: ExamineOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** @param skipsLinks tests neither ports nor networks, which cost the most */
  facts(images: readonly string[], skipsLinks = false): Promise<NodeFacts> {
    return examine(this.dependencies, this.options, images, skipsLinks);
  }

  async report(signal: AbortSignal): Promise<Report> {
    const isManager = this.dependencies.node.standing()?.identity.role === 'manager';
    const report = isManager
      ? await this.readCluster(signal).then(
          (cluster) => this.ofCluster(cluster, signal),
          (error: unknown) => this.ofThisNode(`This manager cannot read the cluster: ${errorMessage(error)}`),
        )
      : await this.ofThisNode();
    const rank = ({ severity }: Finding) => SEVERITIES.indexOf(severity);
    const findings = report.findings.toSorted(
      (a, b) => rank(a) - rank(b) || a.check.localeCompare(b.check) || a.node.localeCompare(b.node),
    );
    return { ...report, findings };
  }

  private readCluster(signal: AbortSignal): Promise<ClusterState> {
    const { clock, node } = this.dependencies;
    return withTimeLimit({ clock, limitMs: ANSWER_MS, signal }, async (limited) => {
      const control = node.control();
      const context = { peer: { kind: 'local' }, signal: limited } as const;
      const [nodes, listed, tasks, data, backups, domains, releases, alerts, access, loneImages, mirrors] =
        await Promise.all([
          allNodes(control, {}, context, (one) => one),
          allServices(control, { filters: {}, status: false }, context, (one) => one),
          allTasks(control, {}, context),
          control.listData({ node: '' }, context).catch(ignoreEarlierLeader),
          node.backup().getStatus(context),
          node.overview().listDomains(context),
          recentReleases(control, context).catch(ignoreEarlierLeader),
          node.alerts().getStatus(context).catch(ignoreEarlierLeader),
          node.access().list(context).catch(ignoreEarlierLeader),
          node.imageCatalog().listLone(context).catch(ignoreEarlierLeader),
          control.listMirrors(context).catch(ignoreEarlierLeader),
        ]);
      return {
        nodes,
        answeringNodeId: node.status().nodeId,
        services: listed.map(({ service }) => service),
        tasks,
        copies: data?.copies,
        backups,
        domains,
        releases,
        loneImages,
        mirrors,
        channels: alerts?.channels,
        grants: grantsAmong(access?.records ?? []),
      };
    });
  }

  private async ofThisNode(managerProblem?: string): Promise<Report> {
    const { node } = this.dependencies;
    const name = hostname();
    const facts = await this.facts([]);
    const findings = [...checkNode(name, facts), ...checkPorts([{ name, facts }], ({ address }) => address)];
    const connection = node.standing()?.connection;
    const cutOff = {
      kind: 'node-cut-off',
      severity: 'critical',
      check: 'managers',
      node: name,
      command: READ_LOG,
    } as const;
    if (node.status().state === 'locked') {
      findings.push({ ...cutOff, problem: 'This manager is locked.', command: 'skein swarm unlock' });
    } else if (managerProblem !== undefined) {
      findings.push({ ...cutOff, problem: managerProblem });
    } else if (connection?.state === 'disconnected' && connection.isRemoved) {
      const problem = 'This node was removed from the cluster. Leave it, and join again. Its volumes stay.';
      findings.push({ ...cutOff, problem, command: 'skein swarm leave --force' });
    } else if (connection?.state === 'disconnected') {
      findings.push({ ...cutOff, problem: `The node has no session with the leader: ${connection.error}` });
    }
    return { scope: 'node', examinedNodes: 1, findings };
  }

  private async ofCluster(cluster: ClusterState, signal: AbortSignal): Promise<Report> {
    const { clock } = this.dependencies;
    const ready = cluster.nodes.filter(({ status }) => status.state === 'ready');
    const findings = [...checkCluster(cluster, clock.now())];
    const examined: Examined[] = [];
    const lastStart = clock.monotonic() + ROUND_MS;
    const pullable = pullableFilter(async (name) =>
      clock.monotonic() > lastStart ? undefined : this.findImage(name, signal),
    );
    await eachOf(ready, MAX_NODES_AT_ONCE, signal, async (node) => {
      signal.throwIfAborted();
      const name = nameOf(node);
      const images = imagesFor(node, cluster.services);
      const askedAt = clock.now();
      const answer =
        clock.monotonic() > lastStart
          ? unexamined(node, 'warning', 'the time for all nodes was over')
          : await this.ask(node, images, signal);
      if ('problem' in answer) {
        findings.push(answer);
        return;
      }
      examined.push({ name, facts: answer, askedAt, answeredAt: clock.now() });
      const missing = await pullable(images.filter((_, index) => answer.missingImages.includes(index)));
      findings.push(...checkNode(name, answer), ...checkImages(node, missing));
    });
    // A node that is down has its own finding. Its silent ports say nothing more.
    const names = new Map(ready.map((node) => [node.id, nameOf(node)]));
    findings.push(...checkClocks(examined), ...checkPorts(examined, ({ nodeId }) => names.get(nodeId)));
    return { scope: 'cluster', examinedNodes: examined.length, findings };
  }

  /** Undefined if the leader does not answer, because the other findings are still wanted. */
  private findImage(name: string, signal: AbortSignal) {
    const { clock, node } = this.dependencies;
    return withTimeLimit({ clock, limitMs: ANSWER_MS, signal }, async (limited) =>
      node.imageCatalog().find({ name }, { peer: { kind: 'local' }, signal: limited }),
    ).catch(() => undefined);
  }

  private async ask(
    other: Node,
    images: readonly string[],
    signal: AbortSignal,
  ): Promise<NodeFacts | Finding> {
    const { clock, node } = this.dependencies;
    try {
      const facts = await withTimeLimit({ clock, limitMs: ANSWER_MS, signal }, (limited) =>
        other.id === node.status().nodeId
          ? this.facts(images)
          : askNode(node.openChannel(other.id), '/skein/doctor/facts', { Images: images }, limited).then(
              (json) => (json === undefined ? undefined : readNodeFacts(json)),
            ),
      );
      return (
        facts ?? {
          ...unexamined(other, 'note', 'it runs an earlier release. Upgrade it.'),
          command: 'skein version',
        }
      );
    } catch (error) {
      return unexamined(other, 'warning', errorMessage(error));
    }
  }
}

/** The list of stacks has only the newest release of each. */
async function recentReleases(control: ControlService, context: CallContext): Promise<readonly Release[]> {
  const recent: Release[] = [];
  for (const { name, releases } of await control.listStacks(context)) {
    const stack = releases.every(hasOutcome)
      ? { releases }
      : await control.getStack({ name, isAwaited: false }, context);
    recent.push(...stack.releases);
  }
  return recent;
}

function ignoreEarlierLeader(error: unknown): undefined {
  if (error instanceof SkeinError && error.code === 'method-not-served') {
    return undefined;
  }
  throw error;
}
