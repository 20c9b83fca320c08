// Restores into real folders. Only the long run uses the real restic, because each of its starts takes a second.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock as clock } from '../../shared/clock.ts';
import { silentLogger as log } from '../../shared/log.ts';
import { seededRandom } from '../../shared/random.ts';
import { LocalVolumes } from '../volume/local_volumes.ts';
import { Restic } from './restic.ts';
import { type Fetch, restoreData } from './restore_data.ts';

vi.mock('../kernel/files/quota.ts', () => ({ limitDirectory: vi.fn() }));

const WORK = { signal: new AbortController().signal, onProgress: () => undefined, onNote: () => undefined };
const DATA = { name: 'data', labels: { team: 'shop' }, options: { size: '2m' } };
const hasRestic = process.env['SKEIN_LONG_TESTS'] === '1' && existsSync('/usr/bin/restic');

describe.runIf(process.getuid?.() === 0)('a restore', () => {
  let root: string;
  let volumes: LocalVolumes;
  let restic: Restic;
  const sh = (script: string) => execFileSync('sh', ['-ec', script], { cwd: root, encoding: 'utf8' });
  const fetch = (name: string, snapshotId: string, path: string): Fetch => ({
    name,
    snapshotId,
    path,
    labels: {},
    options: {},
    isNew: false,
  });
  const restore = (fetches: readonly Fetch[], signal = WORK.signal) =>
    restoreData({ clock, random: seededRandom(1), runtime: { list: () => [] }, volumes, restic }, fetches, {
      ...WORK,
      signal,
    });
  const expectUntouched = () => expect(sh('ls -A volumes; cat volumes/data/_data/row')).toBe('data\npresent');

  /** Every snapshot has the file /app/inner/row, with the snapshot's id in it. */
  function playRestic(meanwhile?: () => void): void {
    vi.spyOn(restic, 'restore').mockImplementation(async (id, _paths, folder) => {
      sh(`mkdir -p ${folder}/app/inner; printf ${id} >${folder}/app/inner/row`);
      meanwhile?.();
      return true;
    });
  }

  beforeEach(async () => {
    // Folders below /tmp are no data. A tmpfs syncs at once.
    root = await mkdtemp('/var/lib/skt-restore-');
    sh(`mount -t tmpfs skt-restore ${root}`);
    volumes = new LocalVolumes({ clock, log }, { root });
    restic = new Restic(
      { clock },
      { cache: `${root}/cache`, keys: `${root}/keys` },
      {
        repository: `${root}/repository`,
        environment: { RESTIC_PASSWORD: 'sesame' },
        sshKey: '',
        knownHosts: '',
        caCert: '',
      },
    );
    await volumes.create(DATA);
    sh('printf present >volumes/data/_data/row');
  });
  afterEach(async () => {
    sh(`umount --lazy ${root}`);
    await rm(root, { recursive: true });
  });

  it('keeps the labels and the size limit of the present volume', async () => {
    playRestic();
    const [aside] = await restore([fetch('data', 'saved', '/app/inner')]);
    expect(await volumes.inspect('data')).toMatchObject(DATA);
    expect(sh(`cat volumes/data/_data/row volumes/${aside}/_data/row`)).toBe('savedpresent');
  });

  it.each(['outer', 'newer'])('takes a folder inside another from its snapshot "%s"', async (id) => {
    playRestic();
    await restore([fetch(`${root}/app/inner`, id, '/app/inner'), fetch(`${root}/app`, 'outer', '/app')]);
    expect(sh('cat app/inner/row')).toBe(id);
  });

  it('changes nothing if its leader goes away', async () => {
    const call = new AbortController();
    playRestic(() => call.abort(new Error('gone')));
    await expect(restore([fetch('data', 'saved', '/app/inner')], call.signal)).rejects.toThrow('gone');
    expectUntouched();
  });

  it.runIf(hasRestic)('fails on a full disk, and on a damaged repository', { timeout: 240_000 }, async () => {
    sh('mkdir app; head -c 4000000 /dev/urandom >app/row');
    await restic.create(WORK.signal);
    const id = await restic.backup({ paths: [`${root}/app`], parent: '' }, [], WORK);
    const damage =
      'dd if=/dev/zero of=$(ls -S repository/data/*/* | head -1) seek=9 count=1 conv=notrunc status=none';
    for (const fault of [
      `mount -o remount,size=10m ${root}`,
      `mount -o remount,size=50m ${root}; ${damage}`,
    ]) {
      sh(fault);
      await expect(restore([fetch('data', id, `${root}/app`)])).rejects.toThrow('restic: ');
      expectUntouched();
    }
  });
});
