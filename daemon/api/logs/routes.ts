// /skein/logs: the logs of a service, a task or a stack, also of removed ones, by time and pattern. With `requests`, their
// access logs. Docker's own calls for logs are in swarm/logs.ts, and show only the tasks that exist.
import { setMaxListeners } from 'node:events';
import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import type { LogRecord } from '../../../shared/api/log_search.ts';
import type { Clock } from '../../../shared/clock.ts';
import { readableMessage, SkeinError } from '../../../shared/errors.ts';
import { namesText } from '../../../shared/formats/amount_text.ts';
import type { Fields } from '../../../shared/json_fields.ts';
import { linePattern } from '../../../shared/logging/line_pattern.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { LogQuery } from '../../../worker/kept_logs/node_search.ts';
import type { ClusterBackend } from '../backend.ts';
import { body, callContext, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { sendStream } from '../streams/streaming.ts';
import { readLogRange } from '../swarm/logs.ts';
import { askedNode, ClusterSearch, isTooOld } from './cluster_search.ts';
import { followLogs } from './follow.ts';
import { followRequests } from './follow_requests.ts';
import { withoutFormerServices } from './former_services.ts';
import { postQuery } from './node_answer.ts';
import { serviceSubject, stackSubject, type Subject } from './subject.ts';

/** A search holds a channel and a batch of lines for each node. */
const MAX_SEARCHED_NODES = 256;
/** These two leave half of the manager's channels to `exec` and `cp`. */
const MAX_SEARCHES = 64;
const MAX_SEARCH_CHANNELS = 512;
/** This node searches ahead by so much while the merge waits for others. */
const READ_AHEAD_BYTES = 256 * 1024;
const JSON_LINES = 'application/x-ndjson';

export interface LogSearchBackend extends ClusterBackend {
  /** False if the cluster has turned kept logs off. */
  readonly keepsLogs: () => boolean;
  readonly logSearch: {
    readonly clock: Clock;
    /** The records of this node's answer. */
    readonly searchNode: (query: LogQuery, signal: AbortSignal) => AsyncIterable<object>;
  };
}

export function logSearchRoutes(app: FastifyInstance, backend: LogSearchBackend, { log }: RouteTools): void {
  /** The searches that run, each with the number of its nodes. */
  const running = new Map<ClusterSearch, number>();

  app.get('/skein/logs', async (request, reply) => {
    const context = callContext(reply);
    const { node, logSearch } = backend;
    const asked = new Query(request);
    const pattern = asked.string('grep');
    linePattern(pattern);
    const range = readLogRange(asked);
    const subject = await subjectOf(backend, asked, context);
    const { selector } = subject;
    const requests = asked.boolean('requests');
    const isOver = range.until !== 0 && range.until <= logSearch.clock.now();
    const follow = range.follow && !isOver && selector.serviceIds.length + selector.taskIds.length > 0;
    // Only the nodes know the stack of a removed task.
    const within = context.caller?.grant.spec.stacks;
    const query: LogQuery = { ...subject.names, within, ...range, pattern, follow, requests };
    const listNodes = () => node.control().listNodes({ filters: {}, limit: MAX_SEARCHED_NODES + 1 }, context);
    const nodes = (await listNodes()).filter((one) => !requests || mayHaveRequests(one));
    checkSearchable(nodes, [...running.values()], query);
    context.signal.throwIfAborted();
    setMaxListeners(2 * MAX_SEARCHED_NODES, context.signal);
    const search = new ClusterSearch({
      ...logSearch,
      whyTooOld: requests
        ? 'its release keeps no access log, so upgrade it'
        : 'its release cannot search logs, so upgrade it',
      ask: (id, signal) => ask(backend, id, query, signal),
    });
    running.set(search, nodes.length);
    context.signal.addEventListener('abort', () => running.delete(search), { once: true });
    await search.begin(nodes, context.signal);
    checkKnown(subject, search);
    async function* records(): AsyncGenerator<LogRecord, void, undefined> {
      try {
        const isSearch = pattern !== '' || range.since !== 0 || range.until !== 0;
        yield* withoutFormerServices(search.records(), subject.present, isSearch);
        if (follow && requests) {
          // It keeps its channels, so it still counts as running.
          yield { CaughtUp: true };
          const nodeAsker = { ...logSearch, nodes: listNodes, ask: ask.bind(undefined, backend) };
          yield* followRequests(nodeAsker, query, search, context.signal);
          return;
        }
        running.delete(search);
        yield { CaughtUp: true };
        if (follow) {
          yield* followLogs({ ...logSearch, node }, { query, selector, search }, context);
        }
      } catch (error) {
        yield { Error: readableMessage(error) };
      }
    }
    return sendStream(reply, JSON_LINES, jsonLines(records()), log);
  });

  app.post('/skein/logs/node', async (request, reply) => {
    const query = readQuery(body(request, 'LogQuery'));
    linePattern(query.pattern);
    const records = backend.logSearch.searchNode(query, callContext(reply).signal);
    return sendStream(reply, JSON_LINES, jsonLines(records), log);
  });
}

function subjectOf({ node }: ClusterBackend, asked: Query, context: CallContext): Promise<Subject> {
  const stack = asked.string('stack');
  const services = asked.strings('service');
  if (stack !== '') {
    return stackSubject(node.control(), { stack, services }, context);
  }
  if (services.length !== 1 || !services[0]) {
    throw new SkeinError('invalid', 'no-log-subject', 'name one service or task as ?service=, or a ?stack=');
  }
  return serviceSubject(node.control(), services[0], context);
}

/** A node of an earlier release counts only while it serves domains. */
function mayHaveRequests(node: Node): boolean {
  return hasFeature(node, 'kept-logs') || node.proxy !== undefined;
}

/** Without a pattern, Docker's calls give a better answer than a search that leaves out nodes. A client then uses those. */
function checkSearchable(
  nodes: readonly Node[],
  running: readonly number[],
  { pattern, requests }: LogQuery,
): void {
  const refuse = (reason: string) =>
    new SkeinError('not-implemented', 'no-log-search', `kept logs cannot be searched: ${reason}`);
  const old = nodes.filter(isTooOld).map((node) => askedNode(node).name);
  if (nodes.length > MAX_SEARCHED_NODES) {
    throw refuse(`the cluster has more than ${MAX_SEARCHED_NODES} nodes`);
  }
  const channels = running.reduce((sum, count) => sum + count, nodes.length);
  if (running.length >= MAX_SEARCHES || channels > MAX_SEARCH_CHANNELS) {
    throw refuse(`${running.length} searches run already, so try again later`);
  }
  if (old.length > 0 && pattern === '' && !requests) {
    throw refuse(`upgrade ${namesText(old)} first`);
  }
}

function checkKnown({ unknown }: Subject, { heads, missing }: ClusterSearch): void {
  const what = unknown(new Set([...heads.values()].flatMap(({ Services }) => Services)));
  if (what !== undefined && missing.size > 0) {
    const names = namesText([...missing.values()].map(({ name }) => name));
    throw new SkeinError(
      'unavailable',
      'logs-away',
      `no such ${what}, unless its logs are on ${names}, which did not answer`,
    );
  }
  if (what !== undefined) {
    throw new SkeinError('not-found', 'no-logs', `no such ${what}, and no node has its logs`);
  }
}

async function ask(
  { node, logSearch }: LogSearchBackend,
  nodeId: string,
  query: LogQuery,
  signal: AbortSignal,
): Promise<Readable> {
  if (nodeId !== node.status().nodeId) {
    return postQuery(node.openChannel(nodeId), query, signal);
  }
  const lines = jsonLines(logSearch.searchNode(query, signal));
  const answer = Readable.from(lines, { objectMode: false, highWaterMark: READ_AHEAD_BYTES });
  signal.addEventListener('abort', () => answer.destroy(), { once: true });
  // A reader that is still there gets the error too.
  return answer.on('error', () => undefined);
}

function readQuery(json: Fields): LogQuery {
  return {
    stack: json.string('stack'),
    within: json.has('within') ? json.strings('within') : undefined,
    services: json.strings('services'),
    task: json.string('task'),
    since: json.float('since'),
    until: json.float('until'),
    pattern: json.string('pattern'),
    tail: json.optionalNumber('tail') ?? -1,
    follow: json.boolean('follow'),
    requests: json.boolean('requests'),
  };
}

async function* jsonLines(records: AsyncIterable<object>): AsyncGenerator<string, void, undefined> {
  for await (const record of records) {
    yield `${JSON.stringify(record)}\n`;
  }
}
