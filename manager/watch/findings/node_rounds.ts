// Keeps fresh facts of each node for the leader's alerts. Nodes are asked beside the looks, so a node that hangs delays none.
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { nameOf, unexamined } from '../../../shared/doctor/cluster_checks.ts';
import type { NodeFacts } from '../../../shared/doctor/facts.ts';
import type { Finding } from '../../../shared/doctor/finding.ts';
import { checkClocks, checkPorts, type Examined } from '../../../shared/doctor/link_checks.ts';
import { checkNode } from '../../../shared/doctor/node_checks.ts';
import { errorMessage } from '../../../shared/errors.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';

/** Between two questions to a node, ms. With the minute of an alert, a full disk is told within two. */
const PERIOD_MS = 20_000;
/** In a large cluster, the leader asks one sound node in this time, ms. */
const MS_PER_NODE = 1_000;
/** Between two tests of ports and networks while all are well, ms. They cost a node far more than its other facts. */
const LINK_PERIOD_MS = 5 * 60_000;
const ANSWER_MS = 15_000;
const MAX_NODES_AT_ONCE = 64;

export interface NodeRoundsDependencies {
  readonly clock: Clock;
  /** @param skipsLinks the node tests neither ports nor networks */
  readonly askFacts: (nodeId: Id, skipsLinks: boolean, signal: AbortSignal) => Promise<NodeFacts>;
}

export interface NodeFindings {
  readonly findings: readonly Finding[];
  /** Host names. */
  readonly unexamined: ReadonlySet<string>;
}

/** Times are monotonic. */
interface Answer {
  readonly at: number;
  readonly linksAt: number;
  readonly examined?: Examined;
  readonly findings: readonly Finding[];
}

export class NodeRounds {
  private readonly dependencies: NodeRoundsDependencies;
  private readonly answers = new Map<Id, Answer>();
  private readonly asked = new Set<Id>();

  constructor(dependencies: NodeRoundsDependencies) {
    this.dependencies = dependencies;
  }

  /** Judges the last answers, and asks the nodes whose turn has come. */
  look(nodes: readonly Node[], signal: AbortSignal): NodeFindings {
    const names = new Map(nodes.filter(givesFacts).map((node) => [node.id, nameOf(node)]));
    for (const id of this.answers.keys()) {
      if (!names.has(id)) {
        this.answers.delete(id);
      }
    }
    const answers = [...this.answers.values()];
    const examined = answers.map((answer) => answer.examined).filter((one) => one !== undefined);
    const findings = [
      ...answers.flatMap((answer) => answer.findings),
      ...checkClocks(examined).map(seenByItsNode),
      ...checkPorts(examined, ({ nodeId }) => names.get(nodeId)),
    ].filter(({ severity }) => severity !== 'note');
    this.askDue(nodes.filter(givesFacts), findings, signal);
    const silent = nodes.filter(({ id }) => this.answers.get(id)?.examined === undefined);
    return { findings, unexamined: new Set(silent.map(nameOf)) };
  }

  /** On the disk with its state, by its last answer. */
  freeBytesOf(nodeId: Id): number | undefined {
    return this.answers.get(nodeId)?.examined?.facts.disk.freeBytes;
  }

  private askDue(nodes: readonly Node[], findings: readonly Finding[], signal: AbortSignal): void {
    const now = this.dependencies.clock.monotonic();
    const troubled = new Set(findings.map(({ node }) => node));
    // Only the answers of both ends tell at which one a port is closed.
    const doubtsLinks = findings.some(({ check }) => check === 'ports');
    const usualMs = Math.max(PERIOD_MS, nodes.length * MS_PER_NODE);
    for (const node of nodes) {
      const last = this.answers.get(node.id);
      const periodMs = doubtsLinks || troubled.has(nameOf(node)) ? PERIOD_MS : usualMs;
      const isDue = last === undefined || now - last.at >= periodMs;
      if (isDue && !this.asked.has(node.id) && this.asked.size < MAX_NODES_AT_ONCE) {
        const skipsLinks =
          last?.examined !== undefined && !doubtsLinks && now - last.linksAt < LINK_PERIOD_MS;
        void this.ask(node, skipsLinks ? last.linksAt : undefined, signal);
      }
    }
  }

  /** @param linksAt of the last test of links, if that still counts */
  private async ask(node: Node, linksAt: number | undefined, signal: AbortSignal): Promise<void> {
    const { clock, askFacts } = this.dependencies;
    const name = nameOf(node);
    const times = { at: clock.monotonic(), linksAt: linksAt ?? clock.monotonic() };
    const askedAt = clock.now();
    this.asked.add(node.id);
    try {
      const facts = await withTimeLimit({ clock, limitMs: ANSWER_MS, signal }, (limited) =>
        askFacts(node.id, linksAt !== undefined, limited),
      );
      const examined = { name, facts, askedAt, answeredAt: clock.now() };
      this.answers.set(node.id, { ...times, examined, findings: checkNode(name, facts).map(seenByItsNode) });
    } catch (error) {
      const finding = unexamined(node, 'warning', errorMessage(error));
      this.answers.set(node.id, { ...times, findings: [seenByItsNode(finding)] });
    } finally {
      this.asked.delete(node.id);
    }
  }
}

/** Nodes before 1.1.0 are left out, because some of them refuse the question. */
function givesFacts(node: Node): boolean {
  return node.status.state === 'ready' && hasFeature(node, 'data-homes');
}

function seenByItsNode(finding: Finding): Finding {
  return { ...finding, witnesses: [finding.node] };
}
