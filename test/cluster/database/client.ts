// A client of the stack in this folder. It writes numbered rows through all hosts, and remembers the acknowledged ones.
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../support/eventually.ts';
import { addressOf, type Host } from '../support/lab.ts';

const REST_MS = 200;
const ANSWER_MS = 3_000;
const RECOVERY_MS = 120_000;

export class RowClient {
  private readonly acknowledged: number[] = [];
  private writers: readonly Promise<void>[] = [];
  private sent = 0;
  private isStopped = false;

  start(hosts: readonly Host[]): void {
    this.writers = hosts.map((host) => this.write(host));
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.writers);
  }

  rows(host: Host): Promise<readonly number[]> {
    return eventually('the rows are served', RECOVERY_MS, () => ask(host, ''));
  }

  /** Waits until the stack takes new rows. Returns the acknowledged rows that it does not serve. */
  async lostRows(host: Host): Promise<readonly number[]> {
    const { sent } = this;
    await eventually('the rows are served', RECOVERY_MS, () => ask(host, ''));
    await eventually('a new row is acknowledged', RECOVERY_MS, () =>
      this.acknowledged.some((id) => id > sent),
    );
    const expected = [...this.acknowledged];
    const served = new Set(await eventually('the rows are served', RECOVERY_MS, () => ask(host, '')));
    return expected.filter((id) => !served.has(id));
  }

  private async write(host: Host): Promise<void> {
    while (!this.isStopped) {
      this.sent += 1;
      const id = this.sent;
      await ask(host, `?${id}`).then(
        () => this.acknowledged.push(id),
        () => undefined,
      );
      await delay(REST_MS);
    }
  }
}

async function ask(host: Host, query: string): Promise<readonly number[]> {
  const url = `http://${addressOf(host)}:8080/cgi-bin/rows${query}`;
  const answer = await fetch(url, { signal: AbortSignal.timeout(ANSWER_MS) });
  const lines = (await answer.text()).trim().split('\n');
  if (lines.at(-1) !== 'done') {
    throw new Error(lines.join(' '));
  }
  return lines.slice(0, -1).map(Number);
}
