// Searches and follows the logs of one service or of a stack's services, and sends each line with its task and node.
import { once, setMaxListeners } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { stripVTControlCharacters } from 'node:util';
import { demultiplex } from '../service/frames.ts';
import { splitDetails } from '../service/log_prefix.ts';
import { type FeedCall, send, sendTrouble } from './feed.ts';
import type { LogLine, LogsCaughtUp, Trouble } from '../../shared/api/ui_messages.ts';
import { checkedId, Refusal } from './refusal.ts';
import { type FoundLine, linesOf, type LogRecord } from '../../shared/api/log_search.ts';
import { jsonLines } from '../client/json_lines.ts';
import { rangeQuery } from '../service/log_flags.ts';
import { cannotSearch } from '../service/log_search.ts';

/** Each takes a connection to the daemon. */
const MAX_SERVICES = 100;
const MAX_TAIL_LINES = 1_000;
/** A longer line is cut. */
const MAX_LINE_CHARACTERS = 4_000;
const MAX_WARNINGS = 10;
const HEAD = /^[\dT:.-]{29}Z com\.docker\.swarm\./;

export async function logFeed(call: FeedCall): Promise<void> {
  const { api, socket, query, signal } = call;
  const given = (name: string) => query.get(name) || undefined;
  const tail = String(Math.min(MAX_TAIL_LINES, Math.abs(Math.trunc(Number(query.get('tail')))) || 0));
  const range = rangeQuery(
    { follow: true, tail, since: given('since'), until: given('until') },
    call.openedAt,
  );
  const grep = given('grep');
  const subject = query.has('stack') ? { stack: given('stack') } : { service: given('name') };
  let body: IncomingMessage;
  try {
    body = await api.stream('GET', '/skein/logs', {
      query: { ...subject, ...range, grep },
      signal,
      endless: true,
    });
  } catch (error) {
    if (!cannotSearch(error) || grep !== undefined || !query.has('service')) {
      throw error;
    }
    await sendTrouble(
      socket,
      new Refusal(501, 'This cluster cannot search kept logs. These are the tasks that exist.'),
    );
    return followExisting(call, range);
  }
  await copySearch(body, socket);
  // The page would ask again if the feed ended.
  if (!signal.aborted) {
    await once(signal, 'abort');
  }
}

async function copySearch(body: IncomingMessage, socket: FeedCall['socket']): Promise<void> {
  const warnings = new Set<string>();
  for await (const record of jsonLines<LogRecord>(body)) {
    if (record.Error !== undefined) {
      throw new Refusal(502, record.Error);
    }
    if (record.Warning !== undefined && warnings.size < MAX_WARNINGS) {
      warnings.add(record.Warning);
      await send(socket, { trouble: [...warnings].join('. ') } satisfies Trouble);
    }
    for (const line of linesOf(record)) {
      await send(socket, foundLine(line));
    }
    if (record.CaughtUp === true) {
      await send(socket, { isCaughtUp: true } satisfies LogsCaughtUp);
    }
  }
}

function foundLine({ Time, Task, Stream, Text }: FoundLine): LogLine {
  return {
    time: Time,
    serviceId: Task.ServiceID,
    taskId: Task.ID,
    nodeId: Task.NodeID,
    source: `${Task.ServiceName}${Task.Slot === 0 ? '' : `.${Task.Slot}`}@${Task.NodeName}`,
    isError: Stream === 'stderr',
    text: shownText(Text),
  };
}

function shownText(text: string): string {
  const shown = text.length > MAX_LINE_CHARACTERS ? `${text.slice(0, MAX_LINE_CHARACTERS)}…` : text;
  return stripVTControlCharacters(shown).trimEnd();
}

/** By Docker's own calls, one for each service. */
async function followExisting(
  { api, socket, query, signal }: FeedCall,
  range: ReturnType<typeof rangeQuery>,
): Promise<void> {
  const ids = query.getAll('service').map(checkedId);
  if (ids.length > MAX_SERVICES) {
    throw new Refusal(400, `the page follows at most ${MAX_SERVICES} services at once: open the logs of one`);
  }
  setMaxListeners(2 * MAX_SERVICES, signal);
  const wanted = { stdout: true, stderr: true, timestamps: true, details: true, ...range };
  const copy = async (body: IncomingMessage) => {
    const isRaw = body.headers['content-type']?.endsWith('raw-stream') === true;
    for await (const line of isRaw ? terminalLines(body) : framedLines(body)) {
      await send(socket, line);
    }
  };
  const report = (error: unknown) => sendTrouble(socket, error);
  const copies: Promise<void>[] = [];
  // One after the other, because sshd refuses many logins at once.
  for (const id of ids) {
    await api
      .stream('GET', `/services/${id}/logs`, { query: wanted, signal, endless: true })
      .then((body) => copies.push(copy(body).catch(report)), report);
  }
  await send(socket, { isCaughtUp: true } satisfies LogsCaughtUp);
  await Promise.all(copies);
}

async function* framedLines(body: IncomingMessage): AsyncGenerator<LogLine> {
  for await (const { stream, data } of demultiplex(body)) {
    const part = data.toString('utf8');
    // The later parts of a long line have no head. They are beyond the cut anyway.
    if (HEAD.test(part)) {
      yield readLine(part, stream === 'stderr');
    }
  }
}

async function* terminalLines(body: IncomingMessage): AsyncGenerator<LogLine> {
  let rest = '';
  for await (const chunk of body.setEncoding('utf8')) {
    const lines = `${rest}${chunk}`.split('\n');
    rest = (lines.pop() ?? '').slice(0, 2 * MAX_LINE_CHARACTERS);
    yield* lines.filter((line) => HEAD.test(line)).map((line) => readLine(line, false));
  }
}

/** The daemon's line is `time details text`. */
function readLine(line: string, isError: boolean): LogLine {
  const cut = line.indexOf(' ');
  const { details, text } = splitDetails(line.slice(cut + 1));
  const { serviceId, taskId, nodeId } = details;
  return {
    time: line.slice(0, cut),
    serviceId,
    taskId,
    nodeId,
    isError,
    text: shownText(text),
  };
}
