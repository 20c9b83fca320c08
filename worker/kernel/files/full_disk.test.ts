import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isDiskFull } from './full_disk.ts';

it.runIf(process.getuid?.() === 0)(
  'a folder that finds no room is told from one without a parent',
  async () => {
    const disk = await mkdtemp(join(tmpdir(), 'skt-inodes-'));
    onTestFinished(() => void execFileSync('sh', ['-c', 'umount "$0"; rmdir "$0"', disk]));
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8m,nr_inodes=3', 'skt-inodes', disk]);
    const path = join(disk, 'a/b/c/d');
    expect(await mkdir(path).catch(isDiskFull)).toBe(false);
    expect(await mkdir(path, { recursive: true }).catch(isDiskFull)).toBe(true);
  },
);
