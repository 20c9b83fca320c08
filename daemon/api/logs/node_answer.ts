// Reads one node's answer to a search of logs. The manager knows which node it asked, so the node may not say it. All else is
// checked, because a node may send anything.
import { type IncomingMessage, request } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import type { FoundLine, LoggedTask } from '../../../shared/api/log_search.ts';
import { endsWithin } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { Fields } from '../../../shared/json_fields.ts';
import { checkedDetails } from '../../../shared/logging/details.ts';
import { beginningOf } from '../../../shared/text.ts';
import type { LogQuery, SearchHead } from '../../../worker/kept_logs/node_search.ts';

/** A node begins its answer before it opens a file. All other nodes' lines wait for it. */
const FIRST_RECORD_MS = 5_000;
/** A node that searches sends a record every few seconds. */
const SILENT_NODE_MS = 30_000;
/** The longest line fits, also with every byte escaped. */
const MAX_RECORD_LENGTH = 3 * 1024 * 1024;
const MAX_NAME_LENGTH = 256;
const MAX_WARNING_LENGTH = 1_024;
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/;

export interface AskedNode {
  readonly id: string;
  readonly name: string;
}

export interface NodeRecord {
  readonly lines: readonly FoundLine[];
  readonly warning: string;
  /** Later records of an access log have new lines. */
  readonly isCaughtUp: boolean;
}

/** Ends the channel with the signal. */
export function postQuery(channel: Duplex, query: LogQuery, signal: AbortSignal): Promise<Readable> {
  signal.addEventListener('abort', () => channel.destroy(), { once: true });
  return new Promise((resolve, reject) => {
    const headers = { 'content-type': 'application/json' };
    const take = (answer: IncomingMessage) =>
      answer.statusCode === 200
        ? resolve(answer)
        : reject(bad(`it answered with status ${answer.statusCode}`));
    channel.on('error', reject);
    request(
      { method: 'POST', path: '/skein/logs/node', headers, signal, createConnection: () => channel },
      take,
    )
      .on('error', reject)
      .end(JSON.stringify(query));
  });
}

export class NodeAnswer {
  private readonly clock: Clock;
  private readonly node: AskedNode;
  private readonly records: AsyncIterator<Fields, void>;

  constructor(clock: Clock, node: AskedNode, body: Promise<Readable>) {
    this.clock = clock;
    this.node = node;
    this.records = recordsIn(body);
  }

  /** To be called first. */
  async head(): Promise<SearchHead> {
    const json = await this.next(FIRST_RECORD_MS);
    if (json === undefined) {
      throw bad('its answer is empty');
    }
    return { Services: json.strings('Services'), FollowAfter: json.unsigned('FollowAfter') };
  }

  /** Undefined at the end. */
  async record(): Promise<NodeRecord | undefined> {
    const json = await this.next(SILENT_NODE_MS);
    return json && readRecord(json, this.node);
  }

  private async next(limitMs: number): Promise<Fields | undefined> {
    const next = this.records.next();
    if (!(await endsWithin(this.clock, limitMs, next))) {
      throw bad(`the node did not answer for ${limitMs / 1000} seconds`);
    }
    return (await next).value ?? undefined;
  }
}

async function* recordsIn(body: Promise<Readable>): AsyncGenerator<Fields, void, undefined> {
  let rest = '';
  for await (const chunk of (await body).setEncoding('utf8')) {
    const [more = '', ...others] = String(chunk).split('\n');
    const lines = [rest + more, ...others];
    rest = lines.pop() ?? '';
    if (rest.length > MAX_RECORD_LENGTH) {
      throw bad('it sent a line without an end');
    }
    yield* lines.map((line) => new Fields(JSON.parse(line), 'Record'));
  }
}

/** @throws SkeinError */
export function readRecord(json: Fields, node: AskedNode): NodeRecord {
  const tasks = json.objects('Tasks').map((task) => readTask(task, node));
  const lines = json.anything('Lines') ?? [];
  if (!Array.isArray(lines)) {
    throw bad('it sent no list of lines');
  }
  return {
    lines: lines.map((line) => readLine({ ...line }, tasks)),
    warning: beginningOf(json.string('Warning'), MAX_WARNING_LENGTH),
    isCaughtUp: json.boolean('CaughtUp'),
  };
}

function readTask(json: Fields, node: AskedNode): LoggedTask {
  const name = (field: string) =>
    json
      .string(field)
      .slice(0, MAX_NAME_LENGTH)
      .replace(/[^\w.-]/g, '?');
  return {
    ID: name('ID'),
    ServiceID: name('ServiceID'),
    ServiceName: name('ServiceName'),
    Slot: json.unsigned('Slot'),
    NodeID: node.id,
    NodeName: node.name,
    Tty: json.boolean('Tty'),
    Details: checkedDetails(json.string('Details')),
  };
}

/** Without `Fields`, which is too slow for millions of lines. */
function readLine(line: Readonly<Record<string, unknown>>, tasks: readonly LoggedTask[]): FoundLine {
  const { Time, Task, Stream, Text, Base64, IsOpen } = line;
  const task = typeof Task === 'number' ? tasks[Task] : undefined;
  if (task === undefined || typeof Time !== 'string' || !TIME.test(Time) || typeof Text !== 'string') {
    throw bad('it sent a malformed line');
  }
  return {
    Time,
    Task: task,
    Stream: Stream === 'stderr' ? Stream : 'stdout',
    Text,
    ...(typeof Base64 === 'string' && { Base64 }),
    ...(IsOpen === true && { IsOpen }),
  };
}

function bad(message: string): SkeinError {
  return new SkeinError('unavailable', 'bad-log-answer', message);
}
