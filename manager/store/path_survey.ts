// What the nodes have at a path. The scheduler asks, and the dispatcher carries questions and answers. It is in memory
// only, and soon forgotten, because people make and remove folders.
import { poll } from '../../shared/async/poll.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';
import { MAX_OPEN_PATHS, type PathFinding } from '../../shared/model/volumes/node_volumes.ts';

/** Enough for a sleeping disk. A node that is slower counts as not asked. */
const ANSWER_LIMIT_MS = 15_000;
const ANSWERS_KEPT_MS = 5_000;
const ANSWER_WAIT = { everyMs: 20, limitMs: ANSWER_LIMIT_MS + 1_000 };

/** By node. Nodes that are away, or older than 1.1.0, are missing. */
export type Findings = ReadonlyMap<Id, PathFinding>;

interface Question {
  readonly askedAt: number;
  readonly awaited: Set<Id>;
  readonly findings: Map<Id, PathFinding>;
}

export class PathSurvey {
  private readonly open = new Map<string, Question>();
  /** Oldest first. */
  private readonly closed = new Map<string, { readonly at: number; readonly findings: Findings }>();
  private readonly onAnswered: (lastNodeId: Id) => void;
  private send: (path: string) => readonly Id[] = () => [];

  constructor(onAnswered: (lastNodeId: Id) => void) {
    this.onAnswered = onAnswered;
  }

  /** @param send asks the nodes, and returns those that will answer */
  connect(send: (path: string) => readonly Id[]): void {
    this.send = send;
    this.reset();
  }

  /** Undefined until the nodes have answered. */
  ask(path: string, now: number): Findings | undefined {
    this.advance(now);
    if (!this.closed.has(path) && !this.open.has(path) && this.open.size < MAX_OPEN_PATHS) {
      this.open.set(path, { askedAt: now, awaited: new Set(this.send(path)), findings: new Map() });
      this.advance(now);
    }
    return this.closed.get(path)?.findings;
  }

  /** The answers that are still kept. It asks nobody. */
  known(path: string, now: number): Findings | undefined {
    this.advance(now);
    return this.closed.get(path)?.findings;
  }

  /** For a person's command, which may come right after the files were copied. So no kept answer counts. */
  async askAnew(
    time: { readonly clock: Clock; readonly now: () => number; readonly signal: AbortSignal },
    paths: readonly string[],
  ): Promise<ReadonlyMap<string, Findings>> {
    const { clock, now, signal } = time;
    const found = new Map<string, Findings>();
    for (const path of paths) {
      this.closed.delete(path);
    }
    await poll({ clock, signal, ...ANSWER_WAIT }, () => {
      for (const path of paths.filter((one) => !found.has(one))) {
        const findings = this.ask(path, now());
        if (findings !== undefined) {
          found.set(path, findings);
        }
      }
      return paths.every((path) => found.has(path)) || undefined;
    });
    return found;
  }

  answer(nodeId: Id, finding: PathFinding): void {
    const question = this.open.get(finding.path);
    if (question?.awaited.delete(nodeId)) {
      question.findings.set(nodeId, finding);
      if (question.awaited.size === 0) {
        this.onAnswered(nodeId);
      }
    }
  }

  /** A node has registered, so all are asked again. */
  reset(): void {
    this.open.clear();
    this.closed.clear();
  }

  private advance(now: number): void {
    for (const [path, { askedAt, awaited, findings }] of this.open) {
      if (awaited.size === 0 || now >= askedAt + ANSWER_LIMIT_MS) {
        this.open.delete(path);
        this.closed.set(path, { at: Math.min(now, askedAt + ANSWER_LIMIT_MS), findings });
      }
    }
    for (const [path, { at }] of this.closed) {
      if (now < at + ANSWERS_KEPT_MS) {
        break;
      }
      this.closed.delete(path);
    }
  }
}
