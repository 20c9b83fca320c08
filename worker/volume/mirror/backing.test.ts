// The room of a mirror, on real loop devices and on a small file system of each kind that this machine can make.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { MIB } from '../../../shared/model/volumes/mirror.ts';
import { Backing, removeDeleted } from './backing.ts';
import { runner } from './programs.ts';

const SIZE = 32 * MIB;
const env = { PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
const works = (line: string) => spawnSync('sh', ['-c', line], { env }).status === 0;
const canRun = (type: string) =>
  process.getuid?.() === 0 &&
  works(`grep -w ${type} /proc/filesystems && command -v mkfs.${type}`) &&
  existsSync('/dev/loop-control');

describe.each(['ext4', 'btrfs'])('on %s', { timeout: 120_000 }, (type) => {
  describe.runIf(canRun(type))('the files of a mirror', () => {
    let top: string;
    let directory: string;
    let backing: Backing;
    const sh = (line: string) => execFileSync('sh', ['-ec', line], { cwd: top, env, stdio: 'pipe' });
    const fillHost = () =>
      sh('for size in 32M 1M 4k; do while fallocate -l $size $(mktemp -p host); do :; done; done');
    const reservedBytes = () => statSync(join(directory, 'data.img')).blocks * 512;

    beforeEach(() => {
      top = mkdtempSync(join(tmpdir(), 'skt-backing-'));
      directory = join(top, 'host', 'disk');
      sh(`truncate -s 200M host.img; mkfs.${type} -q ${type === 'ext4' ? '-m 0' : '--mixed'} host.img`);
      sh('mkdir host; mount -o loop host.img host');
      mkdirSync(directory);
      backing = new Backing(runner(systemClock, 60_000), directory);
    });
    afterEach(async () => {
      await backing.close();
      sh('umount --lazy host');
      rmSync(top, { recursive: true });
    });

    async function opened(): Promise<string> {
      await backing.allocate(SIZE);
      return (await backing.open()).data;
    }

    it('take no discard, and can be overwritten on a full host', async () => {
      const device = await opened();
      expect(() => sh(`blkdiscard ${device}`)).toThrow('not supported');
      const overwrite = () => sh(`dd if=/dev/zero of=${device} bs=1M count=${SIZE / MIB} oflag=direct`);
      overwrite();
      fillHost();
      expect(overwrite).not.toThrow();
    });

    it('get their holes filled, unless that would fill the host', async () => {
      const device = await opened();
      const punch = () => sh(`fallocate --punch-hole -l 16M ${directory}/data.img; sync -f host`);
      punch();
      expect(reservedBytes()).toBeLessThan(SIZE);
      await backing.reserve(device);
      expect(reservedBytes()).toBeGreaterThanOrEqual(SIZE);
      punch();
      fillHost();
      await expect(backing.reserve(device)).rejects.toThrow(/too full to reserve .*: free 1\d/);
    });

    it('that release 1.2.0 has opened lose their discards, and btrfs is named', async () => {
      sh(`fallocate -l ${SIZE} ${directory}/data.img`);
      const device = String(sh(`losetup --find --show ${directory}/data.img`)).trim();
      const problem = await backing.reserve(device).then(() => '', String);
      expect(problem).toMatch(type === 'btrfs' ? /end the mirror, and make it again/ : /^$/);
      expect(() => sh(`blkdiscard ${device}`)).toThrow('not supported');
    });
  });
});

it('what a crash has left of a deleted disk is removed, and a disk that is set aside stays', async () => {
  const top = mkdtempSync(join(tmpdir(), 'skt-backing-'));
  try {
    for (const name of ['a', 'b.aside-20270104', 'c.deleted-20270104']) {
      mkdirSync(join(top, name));
    }
    await removeDeleted(top);
    expect(readdirSync(top)).toEqual(['a', 'b.aside-20270104']);
  } finally {
    rmSync(top, { recursive: true });
  }
});
