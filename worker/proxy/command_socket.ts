// HAProxy's runtime API: one command and its answer on each connection to a unix socket.
import { connect } from 'node:net';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { beginningOf } from '../../shared/text.ts';
import { textOf } from '../kernel/process/spawn.ts';
import { proxyFailed, proxySilent } from './errors.ts';

/** The longest answer lists 50,000 requests, with about 400 bytes for each. */
const ANSWER_MAX_BYTES = 64 * 1024 * 1024;
const REASON_MAX_LENGTH = 300;

export type StatRow = (column: string) => string;

export class CommandSocket {
  private readonly clock: Clock;
  private readonly path: string;
  private readonly limitMs: number;

  constructor(clock: Clock, path: string, limitMs: number) {
    this.clock = clock;
    this.path = path;
    this.limitMs = limitMs;
  }

  /** @throws SkeinError `proxy-silent` */
  ask(command: string): Promise<string> {
    return withTimeLimit({ clock: this.clock, limitMs: this.limitMs }, async (signal) => {
      const socket = connect({ path: this.path, signal });
      try {
        // A semicolon would begin another command.
        socket.end(`${command.replaceAll(';', '\\;')}\n`);
        return (await textOf(socket, ANSWER_MAX_BYTES)).trim();
      } catch (error) {
        throw proxySilent(errorMessage(signal.reason ?? error));
      }
    });
  }

  /**
   * HAProxy has no status codes. Most commands answer nothing if they work.
   * @throws SkeinError `proxy-failed` for another answer
   */
  async order(command: string, success = /^$/): Promise<string> {
    const answer = await this.ask(command);
    if (!success.test(answer)) {
      // Later words may hold a key, or the digest of a password.
      throw proxyFailed(`refused "${command.split(/\s/, 3).join(' ')}": ${reasonOf(answer)}`);
    }
    return answer;
  }

  /** The words of each line, without comments. */
  async table(command: string): Promise<readonly (readonly string[])[]> {
    const lines = (await this.ask(command)).split('\n');
    return lines.filter((line) => line !== '' && !line.startsWith('#')).map((line) => line.split(/ +/));
  }

  /** For `show stat`. Columns with quoted commas exist only for checks, after those that are read of servers. */
  async stats(command: string): Promise<readonly StatRow[]> {
    const [head = '', ...lines] = (await this.order(command, /^# pxname,/)).split('\n');
    const columns = head.slice(2).split(',');
    return lines.map((line) => {
      const cells = line.split(',');
      return (column) => cells[columns.indexOf(column)] ?? '';
    });
  }
}

/** HAProxy's own words, in one line. */
export function reasonOf(output: string): string {
  return beginningOf(output.replace(/\s+/g, ' ').trim(), REASON_MAX_LENGTH);
}
