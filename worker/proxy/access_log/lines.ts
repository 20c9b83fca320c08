// Reads what HAProxy sends in the format of `config.ts`. It runs for every request, so one expression takes a line apart.
// A worker that faces the internet wrote the text, so nothing but printable ASCII leaves this file. Pure.
import { type LoggedRequest, NO_WORD } from '../../../shared/api/request_line.ts';
import { outcomeOf } from './reasons.ts';

export interface LineTaker {
  /** @param time as a container's log has it */
  request(serviceId: string, isLogged: boolean, time: string, request: LoggedRequest): void;
  /** The ring was full. */
  dropped(count: number): void;
}

const TIME = String.raw`\d{4}-\d\d-\d\dT[\d:.]{8,18}[+-]\d\d:\d\d`;
const WORD = '([!-~]+)';
const REQUEST = new RegExp(
  String.raw`^(${TIME}) [-,|]*([a-z0-9]{1,32})\|route([a-z+]*)\S* (\w+) ([\w-]{2}) (-?\d{1,3}) (\d{1,15}) (-?\d{1,15}) ${WORD} ${WORD} ${WORD} ${WORD} ${WORD} ${WORD} (.*)$`,
  's',
);
const DROPPED = new RegExp(String.raw`^${TIME} (\d{1,10}) events? dropped`);
/** HAProxy writes `#` and two digits for such a byte. */
const UNPRINTABLE = /[^!"$-~]/g;
/** As `service logs` shows a task. */
const TASK_ID_LENGTH = 12;

/** Lines of no service are left out: unknown hosts, redirected hosts and failed handshakes. @param line in Latin-1 */
export function readLine(line: string, taker: LineTaker): void {
  const match = REQUEST.exec(line);
  if (match === null) {
    const count = DROPPED.exec(line)?.[1];
    if (count !== undefined) {
      taker.dropped(Number(count));
    }
    return;
  }
  const [
    ,
    time = '',
    serviceId = '',
    flags = '',
    stage,
    state = '',
    sent,
    bytes,
    duration,
    server = '',
    port = '',
  ] = match;
  const endOfTask = server.indexOf('_');
  const outcome = outcomeOf({ state, status: Number(sent), isRouted: stage === 'router', server, port });
  if (outcome === undefined) {
    return;
  }
  taker.request(serviceId, !flags.includes('unlogged'), time, {
    Client: known(match[11]),
    Method: known(match[12]),
    Host: known(match[13]),
    Path: known(match[15]).replace(UNPRINTABLE, percentEncoded),
    Status: outcome.status,
    Bytes: Number(bytes),
    DurationMs: Math.max(Number(duration), 0),
    Replica: endOfTask > 0 ? server.slice(0, Math.min(endOfTask, TASK_ID_LENGTH)) : '',
    User: known(match[14]),
    Reason: outcome.reason,
  });
}

function known(word = NO_WORD): string {
  return word === NO_WORD || word === '<BADREQ>' ? '' : word;
}

function percentEncoded(character: string): string {
  return character === '#' ? '%' : `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
}
