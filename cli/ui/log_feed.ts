// Follows the logs of one service or of a stack's services, and sends each line with its task and node.
import { setMaxListeners } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { stripVTControlCharacters } from 'node:util';
import { demultiplex } from '../service/frames.ts';
import { splitDetails } from '../service/log_prefix.ts';
import { type FeedCall, send, sendTrouble } from './feed.ts';
import type { LogLine } from '../../shared/api/ui_messages.ts';
import { checkedId, Refusal } from './refusal.ts';

/** Each takes a connection to the daemon. */
const MAX_SERVICES = 100;
const MAX_TAIL_LINES = 1_000;
/** A longer line is cut. */
const MAX_LINE_CHARACTERS = 4_000;
const HEAD = /^[\dT:.-]{29}Z com\.docker\.swarm\./;

export async function logFeed({ api, socket, query, signal }: FeedCall): Promise<void> {
  const ids = query.getAll('service').map(checkedId);
  if (ids.length > MAX_SERVICES) {
    throw new Refusal(400, `the page follows at most ${MAX_SERVICES} services at once: open the logs of one`);
  }
  setMaxListeners(2 * MAX_SERVICES, signal);
  const tail = Math.min(MAX_TAIL_LINES, Math.abs(Number(query.get('tail'))));
  const wanted = { stdout: true, stderr: true, follow: true, timestamps: true, details: true, tail };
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
  const shown = text.length > MAX_LINE_CHARACTERS ? `${text.slice(0, MAX_LINE_CHARACTERS)}…` : text;
  return {
    time: line.slice(0, cut),
    serviceId,
    taskId,
    nodeId,
    isError,
    text: stripVTControlCharacters(shown).trimEnd(),
  };
}
