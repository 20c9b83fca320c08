// The disks of a node, from its mount table to the findings. Only the tools' own test asks the kernel.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { checkDisks } from '../../shared/doctor/disk_checks.ts';
import { type DiskSpace, readNodeFacts } from '../../shared/doctor/facts.ts';
import { soundFacts } from '../../test/support/sound_facts.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { DataPlace } from './data_places.ts';
import { DiskSurvey } from './disk_survey.ts';
import { diskTools, HANGS } from './disk_tools.ts';

const MIB = 1024 ** 2;
const ROOMY = { bytes: 100 * MIB, freeBytes: 50 * MIB, inodes: 1_000, freeInodes: 500 };
const FULL = { ...ROOMY, freeBytes: 0 };
const mount = (point: string, type = 'ext4') => ({
  point,
  type,
  device: point,
  isWhole: true,
  isReadOnly: false,
});
const folder = (path: string): DataPlace => ({ name: path, path, kind: 'plain' });

function scene(...places: readonly DataPlace[]) {
  const clock = new VirtualClock();
  const spaces = new Map<string, DiskSpace | 'hangs'>();
  const walks: (readonly string[])[] = [];
  const hang = () => clock.sleep(10_000).then((): typeof HANGS => HANGS);
  const survey = new DiskSurvey(
    {
      clock,
      places: async () => places,
      mounts: async () => [mount('/'), mount('/data'), mount('/nfs', 'nfs4')],
      tools: {
        realPath: async (path) => (path === '/link' ? '/data/linked' : path),
        space: async (path) => {
          const space = spaces.get(path) ?? ROOMY;
          return space === 'hangs' ? hang() : space;
        },
        taken: async (paths) => {
          walks.push(...(paths[0]?.startsWith('/data') ? [paths] : []));
          return 3 * MIB;
        },
      },
    },
    { root: tmpdir() },
  );
  const findings = async () => {
    const { dataDisks } = await survey.facts();
    return checkDisks(readNodeFacts(JSON.parse(JSON.stringify({ ...soundFacts(0), dataDisks }))));
  };
  return { clock, spaces, walks, findings };
}

it('a disk with data is named once, and measured once and only when it is short', async () => {
  const { spaces, walks, findings } = scene(folder('/data/db'), folder('/link'), folder('/srv/own'));
  expect([await findings(), walks]).toEqual([[], []]);
  spaces.set('/data', FULL);
  await findings();
  expect(await findings()).toMatchObject([
    {
      severity: 'critical',
      problem: expect.stringMatching(
        /^The disk at .data, with the data of .data.db, .link, has 0.* only 3 MiB/,
      ),
    },
  ]);
  expect(walks).toEqual([['/data/db', '/data/linked']]);
});

it('a mount that hangs is said, and holds up no other disk', async () => {
  const { clock, spaces, findings } = scene(folder('/nfs/a'), folder('/nfs/b'), folder('/data/db'));
  const kinds = async () => {
    let answer: readonly string[] | undefined;
    void findings().then((found) => {
      answer = found.map(({ kind }) => kind);
    });
    await expect
      .poll(() => clock.advance(1_000).then(() => answer), { interval: 1, timeout: 20_000 })
      .toBeDefined();
    return answer;
  };
  spaces.set('/nfs', 'hangs').set('/data', FULL);
  await expect.poll(kinds, { timeout: 20_000 }).toEqual(['disk-hangs', 'disk-short']);
  spaces.clear();
  await expect.poll(kinds, { timeout: 20_000 }).toEqual([]);
});

it('a mirrored disk is short only of inodes here, because its mirror tells of its bytes', async () => {
  const { spaces, findings } = scene({ name: 'db', path: '/data/db', kind: 'mirrored' });
  spaces.set('/data', FULL);
  expect(await findings()).toEqual([]);
  spaces.set('/data', { ...FULL, freeInodes: 0 });
  expect(await findings()).toMatchObject([
    { problem: expect.stringContaining('of db has 0 of 1000 inodes') },
  ]);
});

it.each([
  [undefined, 'skein system prune'],
  [90 * MIB, 'skein system prune'],
  [MIB, 'du -x -ah --max-depth=3 /var '],
])("with %s bytes of skein's on its full disk, the advice has %j", (amount, command) => {
  const diskUse = { path: '/var', data: [], ...(amount && { taken: { unit: 'bytes', amount } as const }) };
  expect(checkDisks({ ...soundFacts(0), disk: FULL, diskUse })[0]?.command).toContain(command);
});

it('a path that is not plain stays out of the command', () => {
  const dataDisks = [{ kind: 'plain', path: '/my disk', data: ['db'], space: FULL } as const];
  expect(checkDisks({ ...soundFacts(0), dataDisks })[0]?.command).toContain(' MOUNT_POINT ');
});

it('the tools read real files, and the advice shows what fills a disk', async () => {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'skt-disk-')));
  onTestFinished(() => rmSync(top, { recursive: true }));
  mkdirSync(join(top, 'log'));
  writeFileSync(join(top, 'log/big'), Buffer.alloc(MIB, 'abc'));
  symlinkSync('log', join(top, 'link'));
  const tools = diskTools(systemClock);
  expect(await tools.realPath(join(top, 'link'))).toBe(join(top, 'log'));
  expect(await tools.space(top)).toMatchObject({ bytes: expect.any(Number) });
  expect([await tools.space(join(top, 'gone')), await tools.space('/proc')]).toEqual([undefined, undefined]);
  expect(await tools.taken([top], 'inodes')).toBe(4);
  for (const space of [FULL, { ...ROOMY, freeInodes: 0 }]) {
    const [finding] = checkDisks({
      ...soundFacts(0),
      dataDisks: [{ kind: 'plain', path: top, data: ['db'], space }],
    });
    expect(execFileSync('sh', ['-c', finding?.command ?? ''], { encoding: 'utf8' })).toContain(
      join(top, 'log'),
    );
  }
});
