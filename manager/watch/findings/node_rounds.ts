// Keeps the last facts of each node, and judges them. Asking and judging are apart, so a node that hangs delays no reader.
import { eachOf } from '../../../shared/async/each_of.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { checkImages, imagesFor, nameOf, unexamined } from '../../../shared/doctor/cluster_checks.ts';
import type { NodeFacts, SiteAnswers } from '../../../shared/doctor/facts.ts';
import type { Finding } from '../../../shared/doctor/finding.ts';
import { checkClocks, checkPorts, type Examined } from '../../../shared/doctor/link_checks.ts';
import { checkNode } from '../../../shared/doctor/node_checks.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { ImageClaims } from '../../../shared/protocol/images.ts';
import type { Store } from '../../store/api.ts';
import type { FactsQuestion } from './ask_facts.ts';
import { pullableFilter } from './pullable_images.ts';

/** Between two questions to a node, ms. With the minute of an alert, a full disk is told within two. */
const PERIOD_MS = 20_000;
/** In a large cluster, the leader asks one sound node in this time, ms. */
const MS_PER_NODE = 1_000;
/** Between two tests of ports and networks while all are well, ms. They cost a node far more than its other facts. */
const LINK_PERIOD_MS = 5 * 60_000;
/** While nobody reads the list, no node is asked. An answer that is overdue by this time says nothing any more, ms. */
const OVERDUE_MS = 5 * 60_000;
const ANSWER_MS = 15_000;
/** A round of all nodes asks no further one after this time, so that it ends before its caller gives up, ms. */
const ROUND_MS = 60_000;
const MAX_NODES_AT_ONCE = 64;

export interface NodeRoundsDependencies {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  readonly askFacts: (nodeId: Id, question: FactsQuestion, signal: AbortSignal) => Promise<NodeFacts>;
  /** Asks the leader's catalog of images. */
  readonly findImage: (name: string, signal: AbortSignal) => Promise<Pick<ImageClaims, 'claims'>>;
}

export interface NodeFindings {
  readonly findings: readonly Finding[];
  /** Of all entry nodes. Only the domains of the store tell what they mean. */
  readonly siteAnswers: readonly SiteAnswers[];
  /** The nodes which say that their manager is behind. */
  readonly behind: readonly Node[];
  readonly examinedNodes: number;
  /** Host names. */
  readonly unexamined: ReadonlySet<string>;
  /** On the disk with a node's state, by its last answer. */
  readonly freeBytesOf: (nodeId: Id) => number | undefined;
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
  private readonly signal: AbortSignal;
  private readonly answers = new Map<Id, Answer>();
  private readonly asked = new Set<Id>();

  constructor(dependencies: NodeRoundsDependencies, { signal }: { readonly signal: AbortSignal }) {
    this.dependencies = dependencies;
    this.signal = signal;
  }

  /** By the last answers. It asks nobody. */
  judge(): NodeFindings {
    const nodes = [...this.dependencies.store.view.all('node')];
    const ready = nodes.filter(isReady);
    this.forgetStale(ready);
    const answers = [...this.answers.values()];
    const examined = answers.map((answer) => answer.examined).filter((one) => one !== undefined);
    const awaited = ready.filter(({ id }) => !this.answers.has(id));
    const silent = nodes.filter(({ id }) => this.answers.get(id)?.examined === undefined);
    // A node that is down has its own finding. Its silent ports say nothing more.
    const names = new Map(ready.map((node) => [node.id, nameOf(node)]));
    return {
      findings: [
        ...answers.flatMap((answer) => answer.findings),
        ...awaited.map((node) => unexamined(node, 'note', 'it has not answered yet.')),
        ...checkClocks(examined).map(seenByItsNode),
        ...checkPorts(examined, ({ nodeId }) => names.get(nodeId)),
      ],
      siteAnswers: examined.flatMap(({ facts }) => facts.siteAnswers ?? []),
      behind: ready.filter(({ id }) => this.answers.get(id)?.examined?.facts.isManagerBehind),
      examinedNodes: examined.length,
      unexamined: new Set(silent.map(nameOf)),
      freeBytesOf: (nodeId) => this.answers.get(nodeId)?.examined?.facts.disk.freeBytes,
    };
  }

  /** Asks the nodes whose turn has come. Resolves when those have answered or failed. */
  async askDue(): Promise<void> {
    const now = this.dependencies.clock.monotonic();
    const faults = this.judge().findings.filter(({ severity }) => severity !== 'note');
    const troubled = new Set(faults.map(({ node }) => node));
    // Only the answers of both ends tell at which one a port is closed.
    const doubtsLinks = faults.some(({ check }) => check === 'ports');
    const ready = this.readyNodes();
    const questions: Promise<unknown>[] = [];
    for (const node of ready) {
      const last = this.answers.get(node.id);
      const periodMs = doubtsLinks || troubled.has(nameOf(node)) ? PERIOD_MS : usualMs(node, ready.length);
      const isDue = last === undefined || now - last.at >= periodMs;
      if (isDue && !this.asked.has(node.id) && this.asked.size < MAX_NODES_AT_ONCE) {
        const skipsLinks =
          last?.examined !== undefined && !doubtsLinks && now - last.linksAt < LINK_PERIOD_MS;
        this.asked.add(node.id);
        questions.push(this.ask(node, skipsLinks ? last : undefined).then(() => this.asked.delete(node.id)));
      }
    }
    await Promise.all(questions);
  }

  /** Asks every node now, with its links. */
  async askAll(): Promise<void> {
    const { clock } = this.dependencies;
    const at = clock.monotonic();
    await eachOf(this.readyNodes(), MAX_NODES_AT_ONCE, this.signal, async (node) => {
      if (clock.monotonic() - at <= ROUND_MS) {
        await this.ask(node, undefined);
      } else {
        const finding = unexamined(node, 'warning', 'the time for all nodes was over');
        this.keep(node, { at, linksAt: at, findings: [finding] });
      }
    });
  }

  private readyNodes(): readonly Node[] {
    return [...this.dependencies.store.view.all('node')].filter(isReady);
  }

  private forgetStale(ready: readonly Node[]): void {
    const now = this.dependencies.clock.monotonic();
    const limits = new Map(ready.map((node) => [node.id, usualMs(node, ready.length) + OVERDUE_MS]));
    for (const [id, { at }] of this.answers) {
      if (now - at >= (limits.get(id) ?? 0)) {
        this.answers.delete(id);
      }
    }
  }

  /** Never rejects. @param withLinks an earlier answer whose test of links still counts */
  private async ask(node: Node, withLinks: Answer | undefined): Promise<void> {
    const { clock } = this.dependencies;
    const at = clock.monotonic();
    const found = await withTimeLimit({ clock, limitMs: ANSWER_MS, signal: this.signal }, (limited) =>
      this.examine(node, withLinks?.examined?.facts, limited),
    ).catch((error: unknown) => ({ findings: [failureOf(node, error)] }));
    this.keep(node, { ...found, at, linksAt: withLinks?.linksAt ?? at });
  }

  private async examine(node: Node, withLinks: NodeFacts | undefined, signal: AbortSignal) {
    const { store, clock, askFacts, findImage } = this.dependencies;
    const name = nameOf(node);
    const images = imagesFor(node, store.view.all('service'));
    const askedAt = clock.now();
    const told = await askFacts(node.id, { skipsLinks: withLinks !== undefined, images }, signal);
    // Links with a fault are tested each time, so only their notes need to be carried over.
    const facts = { ...told, networkNotes: (withLinks ?? told).networkNotes };
    const examined = { name, facts, askedAt, answeredAt: clock.now() };
    const pullable = pullableFilter((image) => findImage(image, signal).catch(() => undefined));
    const missing = await pullable(images.filter((_, index) => facts.missingImages.includes(index)));
    return { examined, findings: [...checkNode(name, facts), ...checkImages(node, missing)] };
  }

  /** The answer to an earlier question may come late, and must not undo a later one. */
  private keep({ id }: Node, answer: Answer): void {
    if ((this.answers.get(id)?.at ?? answer.at) <= answer.at) {
      this.answers.set(id, { ...answer, findings: answer.findings.map(seenByItsNode) });
    }
  }
}

function isReady(node: Node): boolean {
  return node.status.state === 'ready';
}

/** A node before 1.1.0 tests its links for each question, or refuses the question. */
function isEarly(node: Node): boolean {
  return !hasFeature(node, 'data-homes');
}

/** Between two questions to a sound node. */
function usualMs(node: Node, nodes: number): number {
  return Math.max(isEarly(node) ? LINK_PERIOD_MS : PERIOD_MS, nodes * MS_PER_NODE);
}

function failureOf(node: Node, error: unknown): Finding {
  const isRefused = error instanceof SkeinError && error.code === 'node-refused';
  return isRefused && isEarly(node)
    ? { ...unexamined(node, 'note', 'it runs an earlier release. Upgrade it.'), command: 'skein version' }
    : unexamined(node, 'warning', errorMessage(error));
}

function seenByItsNode(finding: Finding): Finding {
  return { ...finding, witnesses: finding.witnesses ?? [finding.node] };
}
