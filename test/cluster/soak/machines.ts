// The three hosts as machines: their power, disks, clocks and installed builds. It knows nothing of the cluster.
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from '../support/command.ts';
import { addressOf, type Host, lab, projectRoot, stateOf } from '../support/lab.ts';
import { startSshd } from '../support/sshd.ts';

export const HOSTS: readonly Host[] = ['h1', 'h2', 'h3'];
/** Ten percent of it must stay free beside both versions of all images. */
const DISK_SIZE = '12G';
const COPY_MS = 600_000;
/** The step that sets a clock wrong puts it so far ahead. */
export const CLOCK_ERROR_MS = 8 * 3_600_000;

export class Machines {
  /** These are off, or a step does something to them. No visitor and no command goes there. */
  readonly troubled = new Set<Host>();
  private readonly builds = new Map<Host, string>();
  private readonly scratch: string;
  private readonly evidence: string;

  /** @param evidence gets the daemons' logs, which so outlive a full or replaced disk */
  constructor(scratch: string, evidence: string) {
    this.scratch = scratch;
    this.evidence = evidence;
  }

  get isUpgraded(): boolean {
    return HOSTS.every((host) => this.hasThisBuild(host));
  }

  hasThisBuild(host: Host): boolean {
    return this.buildOf(host) === projectRoot;
  }

  buildOf(host: Host): string {
    return this.builds.get(host) ?? projectRoot;
  }

  /** New machines with empty disks. The network stays, because visitors and the channel use it. */
  async raise(build: string): Promise<void> {
    await this.discard();
    for (const host of HOSTS) {
      this.builds.set(host, build);
      await this.setClock(host, 0);
      await mkdir(stateOf(host), { recursive: true });
      await run('truncate', ['-s', DISK_SIZE, this.diskOf(host)]);
      await run('mkfs.ext4', ['-qF', '-m', '0', this.diskOf(host)]);
      await this.mount(host);
      await symlink(join(this.evidence, `${host}.log`), join(stateOf(host), 'skeind.log'));
    }
    await lab.up(HOSTS.length, this.environmentOf('h1'));
    await Promise.all(HOSTS.map((host) => this.letIn(host)));
  }

  async end(): Promise<void> {
    await this.discard();
    await lab.down();
  }

  private async discard(): Promise<void> {
    for (const host of HOSTS) {
      // A host may be off already, or may never have been raised.
      await lab.kill(host).catch(() => undefined);
      await run('umount', ['--lazy', stateOf(host)], { mayFail: true });
      await rm(this.diskOf(host), { force: true });
    }
  }

  async powerOff(host: Host): Promise<void> {
    await lab.kill(host);
  }

  async boot(host: Host): Promise<void> {
    await lab.boot(host, this.environmentOf(host));
    await this.letIn(host);
  }

  /** A host of the lab has a new MAC address after each boot, and this machine would use the old one for half a minute. */
  private async letIn(host: Host): Promise<void> {
    await run('ip', ['neighbour', 'flush', 'to', addressOf(host)]);
    await startSshd(host);
  }

  /** Installs this tree's build, and restarts the daemon. Containers run on. */
  async upgrade(host: Host): Promise<void> {
    await lab.stop(host);
    this.builds.set(host, projectRoot);
    await lab.start(host, this.environmentOf(host));
  }

  async setClock(host: Host, shiftMs: number): Promise<void> {
    await writeFile(join(this.scratch, `${host}.clock`), String(shiftMs));
  }

  /** Takes each free block. Answers how to give them back. */
  async fillDisk(host: Host): Promise<() => Promise<void>> {
    const filler = join(stateOf(host), 'filler');
    await run('fallocate', ['-l', DISK_SIZE, filler], { mayFail: true });
    return () => rm(filler);
  }

  /** The host must be off. Answers how to put the snapshot back, when the host is off again. */
  async takeSnapshot(host: Host): Promise<() => Promise<void>> {
    const snapshot = `${this.diskOf(host)}.snapshot`;
    await this.withoutDisk(host, ['cp', '--sparse=always', this.diskOf(host), snapshot]);
    return () => this.withoutDisk(host, ['mv', snapshot, this.diskOf(host)]);
  }

  private async withoutDisk(host: Host, [program = '', ...words]: readonly string[]): Promise<void> {
    await run('sync', ['--file-system', stateOf(host)], { timeoutMs: COPY_MS });
    await run('umount', [stateOf(host)], { timeoutMs: COPY_MS });
    await run(program, words, { timeoutMs: COPY_MS });
    await this.mount(host);
  }

  private async mount(host: Host): Promise<void> {
    await run('mount', ['-o', 'loop', this.diskOf(host), stateOf(host)]);
  }

  private diskOf(host: Host): string {
    return join(this.scratch, `${host}.disk`);
  }

  private environmentOf(host: Host): Record<string, string> {
    return {
      SKEIN_LAB_PROGRAM: join(this.buildOf(host), 'bin/skeind'),
      SKEIN_SOAK_CLOCKS: this.scratch,
      NODE_OPTIONS: `--require ${projectRoot}test/cluster/soak/wrong_clock.cjs`,
    };
  }
}
