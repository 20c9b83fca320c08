import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { LocalVolumes } from '../volume/local_volumes.ts';
import { findProgram } from './host/host_facts.ts';
import { resolveMounts } from './spec_mounts.ts';
import { BusyboxHost, EMPTY_SPEC } from './test/busybox.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;
const never = new AbortController().signal;

describe('volumes that the image declares', () => {
  let root: string;
  let volumes: LocalVolumes;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root });
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  it.each([
    ['/var/lib/mysql', '/var/lib/mysql/'],
    ['/var/lib/mysql/', '/var/lib/mysql'],
    ['/var/lib/mysql', '/var//lib/./mysql'],
  ])('one at %s is replaced by a volume of the spec at %s', async (declared, target) => {
    const spec = {
      ...EMPTY_SPEC,
      mounts: [{ type: 'volume', source: 'data', target, readOnly: false } as const],
    };
    const mounts = await resolveMounts(volumes, 'c1', spec, [declared], never);
    expect(mounts).toHaveLength(1);
    expect((await volumes.list()).map(({ name }) => name)).toEqual(['data']);
  });
});

describe('a bind', () => {
  it.each([
    ['/', undefined, 'rslave'],
    ['/var/lib/', undefined, 'rslave'],
    ['/var/lib/skt/volumes', undefined, 'rslave'],
    ['/var/lib/sk', undefined, 'rprivate'],
    ['/srv', undefined, 'rprivate'],
    ['/', 'rprivate', 'rprivate'],
  ] as const)('of %s that asks for %s is %s', async (source, asked, propagation) => {
    const volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root: '/var/lib/skt' });
    const bind = { nonRecursive: false, createMountpoint: false, ...(asked && { propagation: asked }) };
    const mounts = [{ type: 'bind', source, target: '/host', readOnly: true, bind } as const];
    expect(await resolveMounts(volumes, 'c1', { ...EMPTY_SPEC, mounts }, [], never)).toMatchObject([
      { propagation },
    ]);
  });
});

describe.runIf(able)('a new volume', () => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(() => host.dispose());

  it('gets the files of all layers of the image, but only at the first start', async () => {
    const top = join(host.directory, 'top');
    for (const [file, text] of [
      [join(host.layer, 'site/error.html'), 'below'],
      [join(host.layer, 'site/gone.html'), 'below'],
      [join(top, 'site/index.html'), 'above'],
    ] as const) {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
    // This device marks a file of a lower layer as deleted.
    execFileSync('mknod', [join(top, 'site/gone.html'), 'c', '0', '0']);
    chownSync(join(top, 'site'), 33, 34);
    const runtime = await host.runtime();
    const volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root: host.root });
    const mount = { type: 'volume', source: 'pages', target: '/site', readOnly: false } as const;
    const spec = { ...EMPTY_SPEC, mounts: [mount] };
    const desired = {
      ...host.container('v1', 'stat -c %u:%g /site; ls /site; busybox rm -f /site/*'),
      lowerDirs: [top, host.layer],
      mounts: await resolveMounts(volumes, 'v1', spec, [], never),
      writable: join(host.directory, 'writable'),
    };
    for (let round = 0; round < 2; round += 1) {
      await runtime.create(desired);
      await runtime.startContainer('v1');
      await runtime.wait('v1');
      await runtime.clean('v1');
    }
    expect(host.log(runtime, 'v1')).toBe('33:34\nerror.html\nindex.html\n33:34\n');
  });
});
