// A row of host_shapes.test.ts, and the steps that rows share. Each row gets a new lab: the manager h1, and h2, which joins.
import { expect } from 'vitest';
import { eventually } from '../support/eventually.ts';
import { addressOf, type Host, lab, socketOf } from '../support/lab.ts';

export const PORT = 8080;
/** Many packets of every MTU. */
export const LARGE_BYTES = 100_000;

export interface Shape {
  readonly name: string;
  /** Only with SKEIN_LONG_TESTS. */
  readonly isLong?: boolean;
  /** This machine lacks a program that the row needs. */
  readonly isSkipped?: boolean;
  /** Shapes of deploy/lab.sh, given before the swarm is made, e.g. `h2 mtu 1280`. */
  readonly shapes: readonly `${Host} ${string}`[];
  /** Added to the join command that h1 prints. */
  readonly joinFlags?: string;
  /** What the doctor says if the main job cannot work. Absent: it works, and the doctor raises no alarm. */
  readonly broken?: RegExp;
  /** More checks at the end. The service `web` has a replica on each host, on the overlay `inner` and on `PORT`. */
  readonly after?: () => Promise<void>;
}

export async function skein(host: Host, line: string): Promise<string> {
  return (await lab.exec(host, ['sh', '-c', `skein ${line}`])).stdout.trim();
}

/** The doctor's report on one line. */
export async function doctor(host: Host = 'h1'): Promise<string> {
  return (await lab.exec(host, ['skein', 'doctor'], { mayFail: true })).stdout.replace(/\s+/g, ' ');
}

export async function ask(host: Host, path: string): Promise<string> {
  return (await lab.exec(host, ['curl', '-fsS', '--unix-socket', socketOf(host), `http://host${path}`]))
    .stdout;
}

/** The disk and the kernel are those of the machine that runs the test. */
export async function expectNoAlarm(): Promise<void> {
  await expect.poll(() => doctor()).toMatch(/^(?!.*(?:critical|warning): (?!disk|kernel)).*2 nodes/);
}

/** Through each address, the outside client sends a large request to both replicas and gets it back. */
export async function expectMainJob(addresses = [addressOf('h1'), addressOf('h2')]): Promise<void> {
  const input = 'x'.repeat(LARGE_BYTES);
  for (const address of addresses) {
    const curl = ['curl', '-fsS', '-m2', '--data-binary', '@-', `http://${address}:${PORT}/cgi-bin/echo`];
    const replicas = new Set<string>();
    await eventually(`large answers of both replicas through ${address}`, 45_000, async () => {
      const [replica = '', body] = (await lab.exec('client', curl, { input })).stdout.split('\n');
      return body === input && replicas.add(replica).size === 2;
    });
  }
}
