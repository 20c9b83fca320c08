// Clients of PostgreSQL. Each talks to one host directly, so a home that is cut off from its cluster still gets writes.
import { spawn } from 'node:child_process';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { run } from '../../cluster/support/command.ts';
import { addressOf, type Host } from '../../cluster/support/lab.ts';

const REST_MS = 150;
/** Each try costs the server a process, and a slow machine would never catch up. */
const RECONNECT_MS = 2_000;
/** Only a dead host ends a wait. A held write is awaited, because its late success would be the fault. */
const KEEPALIVE =
  'connect_timeout=120 keepalives_idle=3 keepalives_interval=1 keepalives_count=8 tcp_user_timeout=12000';

const PORT = 5432;

/** Much cheaper than a start of psql. */
function listens(host: Host): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: addressOf(host), port: PORT, timeout: 2_000 });
    const end = (isOpen: boolean) => () => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.on('connect', end(true)).on('error', end(false)).on('timeout', end(false));
  });
}

function connectionTo(host: Host): string {
  return `host=${addressOf(host)} port=${PORT} user=postgres sslmode=disable gssencmode=disable ${KEEPALIVE}`;
}

export class Writers {
  readonly acknowledged: { readonly id: number; readonly host: Host; readonly at: number }[] = [];
  sent = 0;
  private readonly givenUp = new Set<number>();
  private readonly ending = new AbortController();
  private runs: readonly Promise<void>[] = [];

  start(hosts: readonly Host[]): void {
    this.runs = [...hosts, ...hosts].map((host) => this.keepWriting(host));
  }

  async stop(): Promise<void> {
    this.ending.abort();
    await Promise.all(this.runs);
  }

  /** The acknowledged rows that the server on this host lacks. */
  async lostOn(host: Host): Promise<readonly number[]> {
    const promised = this.acknowledged.map(({ id }) => id);
    const { stdout } = await run('psql', [connectionTo(host), '-XAtc', 'select id from written']);
    const served = new Set(stdout.split('\n').map(Number));
    return promised.filter((id) => !served.has(id) && !this.givenUp.has(id));
  }

  /** For rows that a person has knowingly left behind. */
  giveUp(ids: readonly number[]): void {
    for (const id of ids) {
      this.givenUp.add(id);
    }
  }

  private async keepWriting(host: Host): Promise<void> {
    const { signal } = this.ending;
    while (!signal.aborted) {
      if (!(await listens(host))) {
        await delay(RECONNECT_MS);
        continue;
      }
      const psql = spawn('psql', [connectionTo(host), '-XAtq', '-v', 'ON_ERROR_STOP=1'], {
        stdio: ['pipe', 'pipe', 'ignore'],
      });
      const end = () => psql.kill('SIGKILL');
      signal.addEventListener('abort', end);
      psql.stdin.on('error', () => undefined);
      const insert = () => {
        this.sent += 1;
        psql.stdin.write(`insert into written values (${this.sent}) returning id;\n`);
      };
      insert();
      // psql prints a result only after the commit has succeeded.
      for await (const line of createInterface(psql.stdout)) {
        this.acknowledged.push({ id: Number(line), host, at: performance.now() });
        await delay(REST_MS);
        insert();
      }
      signal.removeEventListener('abort', end);
      await delay(RECONNECT_MS);
    }
  }
}
