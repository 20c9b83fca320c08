// The new lines of access logs after a search. Each node goes on with its answer. A node whose answer ends, or that comes
// later, is asked again for the lines after its last one.
import type { Readable } from 'node:stream';
import { type LogRecord, recordsOf } from '../../../shared/api/log_search.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { AsyncQueue } from '../../../shared/async/queue.ts';
import type { Clock } from '../../../shared/clock.ts';
import { readableMessage } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { LogQuery } from '../../../worker/kept_logs/node_search.ts';
import { formatTime } from '../../../worker/runtime/logs/cri_log.ts';
import { type Answering, askedNode, type ClusterSearch, isTooOld, nodeWarning } from './cluster_search.ts';
import { NodeAnswer, type NodeRecord } from './node_answer.ts';

/** How often the nodes are listed, and those without an answer are asked again. */
const RETRY_MS = 2_000;
/** The last lines before `until` arrive within this time. */
const LATE_LINES_MS = 1_000;
/** Each node has one at most, so a slow reader holds the nodes back. */
const MAX_EVENTS = 10_000;

export interface RequestFollowDependencies {
  readonly clock: Clock;
  readonly nodes: () => Promise<readonly Node[]>;
  readonly ask: (nodeId: Id, query: LogQuery, signal: AbortSignal) => Promise<Readable>;
}

type Source = Pick<Answering, 'node' | 'answer' | 'over'> & {
  /** An answer that was asked again repeats the lines up to this time. */
  readonly after: string;
};

type Event =
  | { readonly kind: 'record'; readonly source: Source; readonly record: NodeRecord }
  | { readonly kind: 'end'; readonly source: Source; readonly reason: string }
  | { readonly kind: 'nodes'; readonly nodes: readonly Node[] };

export async function* followRequests(
  { clock, nodes, ask }: RequestFollowDependencies,
  query: LogQuery,
  search: Pick<ClusterSearch, 'following' | 'missing' | 'lastTimes'>,
  signal: AbortSignal,
): AsyncGenerator<LogRecord, void, undefined> {
  const events = new AsyncQueue<Event>(MAX_EVENTS);
  const expect = (coming: Promise<Event>) => void coming.then((event) => events.push(event));
  const over = new ChildAbort(signal);
  const begunAt = formatTime({ timestamp: Math.max(clock.now(), query.since), nanos: 0 });
  const lastTimes = new Map(search.lastTimes);
  const asked = new Set<Id>();
  /** Nodes of which the reader knows that they are away. */
  const away = new Set(search.missing.keys());
  const read = (source: Source) => {
    asked.add(source.node.id);
    expect(nextOf(source));
  };
  const listLater = () =>
    expect(
      clock
        .sleep(RETRY_MS, over.signal)
        .then(nodes)
        .catch(() => [])
        .then((all) => ({ kind: 'nodes', nodes: all })),
    );
  const askAgain = (stored: Node) => {
    const node = askedNode(stored);
    const after = lastTimes.get(node.id) ?? begunAt;
    const own = new ChildAbort(over.signal);
    const again = { ...query, tail: -1, since: Date.parse(after) };
    const answer = new NodeAnswer(clock, node, (async () => ask(node.id, again, own.signal))());
    read({ node, answer, over: own, after });
  };
  for (const one of search.following) {
    read({ ...one, after: '' });
  }
  listLater();
  try {
    for await (const event of events) {
      if (signal.aborted || (query.until !== 0 && clock.now() > query.until + LATE_LINES_MS)) {
        return;
      }
      if (event.kind === 'nodes') {
        event.nodes.filter((node) => !asked.has(node.id) && canAnswer(node)).forEach(askAgain);
        listLater();
        continue;
      }
      const { node, after } = event.source;
      if (event.kind === 'end') {
        event.source.over.abort();
        asked.delete(node.id);
        yield* away.has(node.id)
          ? []
          : [
              {
                Warning: `error from node ${node.name}: ${event.reason}; its requests follow when it is back`,
              },
            ];
        away.add(node.id);
        continue;
      }
      away.delete(node.id);
      const lines = event.record.lines.filter(({ Time }) => Time > after);
      lastTimes.set(node.id, lines.at(-1)?.Time ?? lastTimes.get(node.id) ?? begunAt);
      yield* event.record.warning === '' ? [] : [{ Warning: nodeWarning(node, event.record.warning) }];
      yield* recordsOf(lines);
      read(event.source);
    }
  } finally {
    over.abort();
  }
}

function canAnswer(node: Node): boolean {
  return node.status.state === 'ready' && node.description !== undefined && !isTooOld(node);
}

function nextOf(source: Source): Promise<Event> {
  return source.answer.record().then(
    (record): Event =>
      record === undefined
        ? { kind: 'end', source, reason: 'its answer ended' }
        : { kind: 'record', source, record },
    (error: unknown): Event => ({ kind: 'end', source, reason: readableMessage(error) }),
  );
}
