// What a node finds in a tree of files that stands for its host.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { MIB } from '../../../shared/model/volumes/mirror.ts';
import { keptDisk } from '../../../test/support/mirrored_disks.ts';
import { bannedBy, surveyHost } from './host_survey.ts';
import { writeKept } from './kept_file.ts';

const RELEASE = '6.8.0-9-generic';
const NEWER = '6.8.0-10-generic';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'skein-host-'));
});
afterEach(() => rmSync(root, { recursive: true }));

function survey(files: Readonly<Record<string, string>>) {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return surveyHost({ root, release: RELEASE, directory: join(root, 'mirrors') });
}

it('finds nothing on a bare host', async () => {
  expect(await survey({})).toEqual({ bans: [], kernelWithoutDrbd: '', setAside: [] });
});

it('names the file that forbids a module, unless another hides it or the module is built in', async () => {
  const { bans } = await survey({
    'etc/modprobe.d/guard.conf':
      'install esp4 /bin/false\ninstall esp6 /bin/false\ninstall rxrpc /bin/false\n',
    'etc/modprobe.d/guard.conf.old': 'install loop /bin/false\n',
    'etc/modprobe.d/vendor.conf': '',
    'lib/modprobe.d/vendor.conf': 'install drbd /bin/true\n',
    [`lib/modules/${RELEASE}/modules.builtin`]: 'kernel/net/ipv6/esp6.ko\n',
  });
  expect(bans).toEqual([{ module: 'esp4', file: '/etc/modprobe.d/guard.conf' }]);
});

it('a line forbids its own module, whatever stands beside it', async () => {
  const lines = fc.array(
    fc.constantFrom(
      { text: 'blacklist esp4', module: 'esp4' },
      { text: '\tinstall  drbd \\\n /usr/bin/false ', module: 'drbd' },
      { text: 'install loop true', module: 'loop' },
      { text: 'blacklist drbd', module: '' },
      { text: 'blacklist esp4_offload', module: '' },
      { text: '# install esp6 /bin/false', module: '' },
      { text: 'install esp6 /sbin/modprobe --ignore-install esp6', module: '' },
      { text: 'options loop max_loop=64', module: '' },
      { text: '', module: '' },
    ),
  );
  const property = fc.property(lines, (all) => {
    const found = bannedBy(all.map(({ text }) => text).join('\n'));
    expect(new Set(found)).toEqual(new Set(all.map(({ module }) => module).filter(Boolean)));
  });
  await fc.assert(property, { seed: 1 });
});

it.each([
  ['a newer kernel without DRBD', { [`boot/vmlinuz-${NEWER}`]: '' }, NEWER],
  [
    'one with DRBD',
    { [`boot/vmlinuz-${NEWER}`]: '', [`lib/modules/${NEWER}/kernel/drivers/block/drbd/drbd.ko`]: '' },
    '',
  ],
  ['an older kernel', { 'boot/vmlinuz-6.8.0-8-generic': '' }, ''],
  ['the leftovers of a removed kernel', { [`lib/modules/${NEWER}/modules.dep`]: '' }, ''],
])('judges the next boot with %s', async (_title, files, expected) => {
  expect((await survey(files)).kernelWithoutDrbd).toBe(expected);
});

it('lists each disk that was set aside, with its volumes and its room', async () => {
  const path = join(root, 'mirrors/a.aside-1');
  await writeKept(path, { serial: 1, kept: keptDisk() });
  const { setAside } = await survey({
    'mirrors/a.aside-1/data.img': 'x'.repeat(MIB),
    'mirrors/b.aside-2/meta.img': '',
    'mirrors/c/data.img': 'x',
  });
  expect(setAside).toMatchObject([{ path, names: ['data'] }, { names: [] }]);
  expect(setAside[0]?.bytes).toBeGreaterThanOrEqual(MIB);
});
