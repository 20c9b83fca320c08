// PostgreSQL on a mirrored volume of the mixed lab, and clients that write to it.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Cluster } from '../../cluster/support/cluster.ts';
import { eventually } from '../../cluster/support/eventually.ts';
import { type Host, lab, projectRoot } from '../../cluster/support/lab.ts';
import { changeFlags } from '../../cluster/support/server_images.ts';
import { shell } from '../support/kernel.ts';
import { skeinOn } from '../support/mixed_lab.ts';
import { Writers } from './writers.ts';

/** Made by deploy/ready-postgres-image.sh. */
const IMAGE_FILE = '/var/cache/skein-test/ready-postgres.tar';
/** `eventually` waits six times as long on machines. That must end before the test does, or nothing says what was awaited. */
export const WAIT_MS = 120_000;
/** A question costs a machine much of its time. */
const REST_MS = 700;
export const canMirror = existsSync(IMAGE_FILE) && spawnSync('psql', ['--version']).status === 0;

export interface MirrorJson {
  readonly ID: string;
  readonly State: string;
  readonly Home: Host;
  readonly Mirror: Host;
  readonly SizeBytes: number;
  readonly LeftBytes: number;
  readonly IsServing: boolean;
  readonly Risk: string;
}

export class MirrorScene {
  readonly cluster: Cluster;
  readonly writers = new Writers();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  async open(): Promise<void> {
    const { workers } = this.cluster;
    const words = ['import', ...changeFlags('postgres'), IMAGE_FILE, 'postgres:test'];
    await Promise.all(workers.map((host) => skeinOn(host, words)));
    await this.deploy('128m');
    this.writers.start(workers);
  }

  deploy(size: string): Promise<string> {
    return skeinOn('h1', ['stack', 'deploy', '-c', `${projectRoot}test/lab/mirror/stack.yml`, 'shop'], {
      SIZE: size,
    });
  }

  /** Drops all packets between the host and the others. @param cut `lab.cutOneWay` drops only those from it */
  async cutOff(host: Host, cut = lab.cut): Promise<void> {
    await Promise.all(this.cluster.hosts.filter((other) => other !== host).map((other) => cut(host, other)));
  }

  async mirrors(from: Host = 'h1'): Promise<readonly MirrorJson[]> {
    return ((await this.cluster.on(from).call('GET', '/skein/mirrors')) as { Mirrors: MirrorJson[] }).Mirrors;
  }

  until(what: string, holds: (mirror: MirrorJson) => boolean, from: Host = 'h1'): Promise<MirrorJson> {
    return eventually(what, WAIT_MS, async () => {
      const [mirror] = await this.mirrors(from);
      if (mirror === undefined || !holds(mirror)) {
        await delay(REST_MS);
        throw new Error(JSON.stringify(mirror));
      }
      return mirror;
    });
  }

  /** Waits for a row that is sent from now on, on any host but this one. */
  acknowledged(except?: Host) {
    const { sent } = this.writers;
    return eventually('a new row is acknowledged', WAIT_MS, () =>
      this.writers.acknowledged.findLast(({ id, host }) => id > sent && host !== except),
    );
  }

  async expectAllRows(): Promise<void> {
    const lost = await eventually('the rows are served', WAIT_MS, async () =>
      this.writers.lostOn((await this.acknowledged()).host),
    );
    expect(lost).toEqual([]);
  }

  /** Waits until the file of the disk has all its blocks on these hosts. */
  async expectReserved(hosts: readonly Host[]): Promise<void> {
    const [{ ID, SizeBytes } = expect.fail('no mirror')] = await this.mirrors();
    for (const host of hosts) {
      await eventually(`${host} has reserved the room`, WAIT_MS, async () => {
        const blocks = await shell(host, `stat -c %b /var/lib/skein/mirrors/${ID}/data.img`);
        return Number(blocks) * 512 >= SizeBytes;
      });
    }
  }

  /** Waits until the death of any host would need no person again, and checks the rows. */
  async atRest(): Promise<MirrorJson> {
    await eventually('all nodes are ready', WAIT_MS, async () =>
      (await this.cluster.on('h1').nodes()).every(({ Status }) => Status.State === 'ready'),
    );
    await this.expectAllRows();
    return this.until(
      'the mirror is current',
      (one) => one.State === 'current' && one.IsServing && one.Risk === '',
    );
  }
}
