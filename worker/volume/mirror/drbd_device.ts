// Drives one device of the kernel's DRBD 8.4 by drbdsetup. No file of /etc describes it, so nothing but skeind brings it up.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { FIRST_MIRROR_PORT } from '../../../shared/model/volumes/mirror.ts';
import type { DiskOrder, DiskStatus } from '../../../shared/protocol/mirrors.ts';
import { homeNamespace } from '../../kernel/namespace.ts';
import type { DiskDevice, Kept } from './api.ts';
import { Backing } from './backing.ts';
import { releaseLink, secureLink } from './esp_link.ts';
import { writeKept } from './kept_file.ts';
import { openRequestsBelow } from './open_requests.ts';
import { statusIn } from './proc_drbd.ts';
import { DRBDSETUP, type Run, runner } from './programs.ts';

const PROC = '/proc/drbd';
const HELPER = '/sys/module/drbd/parameters/usermode_helper';
/** DRBD asks this program whether it may write alone. Its exit code 0 is no answer, so the writes stay held. */
const SILENT_HELPER = '/bin/true';
const FIRST_MINOR = 700;
/** See docs/design/mirror-gate.md. */
const MAX_DIRTY_PERCENT = 40;
const STEP_MS = 60_000;
const HOLDING = '--fencing=resource-and-stonith';
/** Lets a disk become primary without its peer. */
const UNGUARDED = '--fencing=dont-care';
const DISK_OPTIONS = [
  '--on-io-error=detach',
  // `Backing` makes each write durable by itself.
  '--disk-flushes=no',
  // Each write of the application waits behind the queue of a copy. So that queue has a length in time, a tenth of a second.
  '--c-fill-target=0',
  '--c-delay-target=1',
  // A copy takes what the path gives, but yields to the application down to the second rate.
  '--c-max-rate=400M',
  '--c-min-rate=4M',
];
/** Without this, a disk takes only requests of 4 KiB until its first link, and the host syncs each of them. */
const LARGE_REQUESTS = '--peer-max-bio-size=1048576';
/**
 * Protocol C acknowledges a write when both disks have it. A peer is given up after at most 6 s of silence, or when its disk
 * has not ended a write within three timeouts of 5 s.
 */
const LINK_OPTIONS = [
  '--protocol=C',
  '--ping-int=3',
  '--ping-timeout=30',
  '--timeout=50',
  '--ko-count=3',
  '--connect-int=2',
  '--max-buffers=4096',
];

export function devicePath(number: number): string {
  return `/dev/drbd${FIRST_MINOR + number}`;
}

export class DrbdDevice implements DiskDevice {
  private readonly clock: Clock;
  private readonly run: Run;
  private readonly directory: string;
  private readonly backing: Backing;
  private readonly number: number;
  private readonly minor: number;
  private readonly resource: string;
  /** Exists while the device of this number is this disk's. A disk of an earlier cluster may have the same number. */
  private readonly claim: string;
  private serial: number;

  constructor(
    { clock }: { readonly clock: Clock },
    options: {
      readonly directory: string;
      readonly claim: string;
      readonly kept: Kept;
      readonly serial: number;
    },
  ) {
    this.clock = clock;
    this.run = runner(clock, STEP_MS);
    this.directory = options.directory;
    this.backing = new Backing(this.run, options.directory);
    this.number = options.kept.number;
    this.minor = FIRST_MINOR + this.number;
    this.resource = `skein-${options.kept.id}`;
    this.claim = options.claim;
    this.serial = options.serial;
  }

  async save(kept: Kept): Promise<void> {
    await writeKept(this.directory, { serial: this.serial + 1, kept });
    this.serial += 1;
  }

  status(): DiskStatus | undefined {
    const isOwn =
      existsSync(PROC) && existsSync(this.claim) && readFileSync(this.claim, 'utf8') === this.resource;
    return isOwn ? statusIn(readFileSync(PROC, 'utf8'), this.minor) : undefined;
  }

  openRequests(): readonly string[] {
    return this.status() === undefined ? [] : openRequestsBelow(`/sys/block/drbd${this.minor}`);
  }

  async make(sizeBytes: number): Promise<void> {
    await this.loadModules();
    if (Number(readFileSync('/proc/sys/vm/dirty_ratio', 'utf8')) > MAX_DIRTY_PERCENT) {
      throw refusal(
        'its vm.dirty_ratio lets a mirror hang when memory is short: run `sysctl vm.dirty_ratio=20` there',
      );
    }
    await this.backing.allocate(sizeBytes);
    await this.meta((await this.backing.open()).meta, 'create-md', LARGE_REQUESTS);
  }

  enlarge(sizeBytes: number): Promise<void> {
    return this.backing.allocate(sizeBytes);
  }

  reserve(): Promise<void> {
    return this.backing.reserve(devicePath(this.number));
  }

  async attach(fencing = HOLDING): Promise<void> {
    await this.loadModules();
    await this.setup('new-resource', this.resource);
    await this.setup('new-minor', this.resource, this.minor, 0);
    writeFileSync(this.claim, this.resource);
    const { data, meta } = await this.backing.open();
    // After a crash, this marks the areas that were in use as different from the peer's.
    await this.meta(meta, 'apply-al');
    await this.setup('attach', this.minor, data, meta, 'flexible', fencing, ...DISK_OPTIONS);
  }

  async connect(order: DiskOrder): Promise<void> {
    const { selfAddress, peerAddress, role } = order;
    const port = FIRST_MIRROR_PORT + this.number;
    const endOf = (address: string) =>
      address.includes(':') ? `ipv6:[${address}]:${port}` : `ipv4:${address}:${port}`;
    try {
      secureLink(homeNamespace(), order);
    } catch (error) {
      throw refusal(
        `the link cannot be encrypted (${errorMessage(error)}): let /etc/modprobe.d allow the modules esp4 and esp6, or boot a kernel with ESP, such as Debian's`,
      );
    }
    // An earlier release may have attached the disk.
    await this.setup('disk-options', this.minor, HOLDING, ...DISK_OPTIONS);
    // It counts only if both have written apart. The mirror's writes were then never acknowledged.
    const yields = role === 'mirror' ? ['--discard-my-data'] : [];
    await this.setup(
      'connect',
      this.resource,
      endOf(selfAddress),
      endOf(peerAddress),
      ...LINK_OPTIONS,
      ...yields,
    );
  }

  async cut(): Promise<void> {
    const shown = await this.setup('show', this.resource);
    const addressOf = (side: string) => {
      const [, family, address] =
        new RegExp(`_${side}_host {[^}]*?address\\s+(ipv[46]) (\\S+);`).exec(shown) ?? [];
      return `${family}:${address}`;
    };
    await this.setup('disconnect', addressOf('this'), addressOf('remote'), '--force');
  }

  async resume(): Promise<void> {
    await this.setup('resume-io', this.minor);
  }

  async abandon(): Promise<void> {
    if (this.status()?.disk !== 'failed') {
      await this.setup('detach', this.minor, '--force');
    }
    await this.resume();
  }

  async promote(how: 'linked' | 'alone'): Promise<void> {
    if (how === 'alone' && this.status()?.disk === 'sound') {
      // Forcing it would begin a new history, and the next copy would be a full one.
      await this.setup('down', this.resource);
      await this.attach(UNGUARDED);
    } else if (how === 'alone') {
      await this.setup('disk-options', this.minor, UNGUARDED);
    }
    const isForced = how === 'alone' && this.status()?.disk !== 'whole';
    await this.setup('primary', this.minor, ...(isForced ? ['--force'] : []));
  }

  async demote(): Promise<void> {
    await this.setup('secondary', this.minor);
  }

  async down(): Promise<void> {
    await this.setup('down', this.resource);
    releaseLink(homeNamespace(), this.number);
    await this.backing.close();
  }

  async dispose(how: 'set-aside' | 'delete'): Promise<void> {
    // A device without a disk and a peer shows no status, but still has its number.
    if (existsSync(PROC)) {
      await this.setup('down', this.resource).catch(() => undefined);
    }
    await this.backing.dispose(how, this.clock.now());
  }

  private async loadModules(): Promise<void> {
    // Only systemd makes this file before its module is loaded.
    if (!existsSync('/dev/loop-control')) {
      await this.run(['modprobe', 'loop']);
    }
    if (!existsSync(PROC)) {
      await this.run(['modprobe', 'drbd']);
    }
    const state = readFileSync(PROC, 'utf8');
    if (!state.startsWith('version: 8.4')) {
      throw refusal("its DRBD is not version 8.4: remove drbd-dkms, and use the kernel's own module");
    }
    if (readFileSync(HELPER, 'utf8').trim() !== SILENT_HELPER) {
      if (/^ *\d+: cs:/m.test(state)) {
        throw refusal(
          'another program uses its DRBD, and needs the helper that skein would replace: choose another node',
        );
      }
      writeFileSync(HELPER, SILENT_HELPER);
    }
  }

  private meta(device: string, ...command: readonly string[]): Promise<string> {
    return this.run(['drbdmeta', '--force', this.minor, 'v08', device, 'flex-external', ...command]);
  }

  private setup(...args: readonly (string | number)[]): Promise<string> {
    return this.run([DRBDSETUP, ...args]);
  }
}

function refusal(reason: string): SkeinError {
  return new SkeinError('conflict', 'mirror-refused', reason);
}
