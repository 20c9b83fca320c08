// Two nodes' folders and the real rsync. The test plays the leader.
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock as clock } from '../../../shared/clock.ts';
import { silentLogger as log } from '../../../shared/log.ts';
import { checkedOffer } from '../../../shared/move_offer.ts';
import { attributesOf, setAttribute } from '../../../shared/system_calls/open_file.ts';
import { folderWithMarker, swapCommand, wrapProgram } from '../../../test/support/link_swap.ts';
import { limitDirectory } from '../../kernel/files/quota.ts';
import { LocalVolumes } from '../local_volumes.ts';
import { VolumeMoves } from './volume_moves.ts';

// Many kernels lack project quotas.
vi.mock('../../kernel/files/quota.ts', () => ({ limitDirectory: vi.fn() }));

const able = process.getuid?.() === 0 && spawnSync('rsync', ['--version']).status === 0;
const { signal } = new AbortController();
const FIRST = { id: 'move0001', round: 1, names: ['data'] };
const SECOND = { ...FIRST, round: 2 };
const DATA = { name: 'data', labels: { team: 'shop' }, options: {} };
const LIMITED = { ...DATA, options: { size: '2m' } };
const CONTAINER = 'c'.repeat(64);
const LIST = `find . -printf '%p %y %U:%G %m %n %T@ %l\\n' | sort; find . -type f -exec cksum {} + | sort`;

function nodeAt(root: string) {
  const volumes = new LocalVolumes({ clock, log }, { root });
  const folder = (name = 'data') => join(root, 'volumes', name, '_data');
  const sh = (script: string, name?: string) =>
    execFileSync('sh', ['-ec', script], { cwd: folder(name), encoding: 'latin1' });
  return { root, volumes, folder, sh, moves: new VolumeMoves({ clock, volumes }) };
}

describe.runIf(able)('the steps of a move', () => {
  let directory: string;
  let from: ReturnType<typeof nodeAt>;
  let to: typeof from;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'skt-move-'));
    [from, to] = [nodeAt(join(directory, 'from')), nodeAt(join(directory, 'to'))];
    await from.volumes.create(DATA);
    from.sh('printf old > row; touch -d @1000.1 row');
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    await rm(directory, { recursive: true, force: true });
  });

  const begin = async (round = FIRST) =>
    to.moves.target.accept(round, await from.moves.source.offer(round, signal), [], signal);

  async function attach(round = FIRST): Promise<void> {
    const path = join(directory, 'socket');
    const server = createServer({ allowHalfOpen: true }).listen(path);
    const near = connect({ path, allowHalfOpen: true });
    const [far] = await once(server, 'connection');
    server.close();
    from.moves.grants.attach(
      round,
      near.unref().on('error', () => undefined),
    );
    to.moves.grants.attach(
      round,
      far.unref().on('error', () => undefined),
    );
  }

  async function copy(since = 0, round = FIRST): Promise<void> {
    await attach(round);
    await Promise.all([
      from.moves.source.send(round, { name: 'data', since, isFinal: true }, signal),
      to.moves.target.receive(round, { name: 'data' }, signal),
    ]);
  }

  async function finish(round = FIRST): Promise<readonly string[]> {
    await copy(0, round);
    await to.moves.target.flush(round, true, signal);
    return to.moves.target.install(round);
  }

  it('bring owners, modes, links, holes, attributes and labels, also of the top folder', async () => {
    from.sh(`mkdir sub; ln row sub/hard; ln -s /not/there soft; mkfifo pipe; truncate -s 20M holes
      touch -- '-a b' "$(printf 'x\\n\\377')"; chown -h 999:998 . row soft; chmod 4750 row; chmod 700 .`);
    for (const name of ['user.note', 'trusted.note']) {
      setAttribute(join(from.folder(), 'row'), name, Buffer.from('kept'));
    }
    await begin();
    await copy();
    await copy(clock.now());
    expect(await to.volumes.list()).toEqual([]);
    await finish();
    expect(to.sh(LIST)).toBe(from.sh(LIST));
    expect(Number(to.sh('stat -c %b holes'))).toBeLessThan(100);
    expect(attributesOf(join(to.folder(), 'row'))).toEqual(attributesOf(join(from.folder(), 'row')));
    expect(await nodeAt(to.root).volumes.list()).toMatchObject([DATA]);
  });

  it('bring no file of the host if a listed folder is replaced by a link', async () => {
    await begin();
    const sub = folderWithMarker(join(from.folder(), 'sub'), 'inside');
    const outside = folderWithMarker(join(directory, 'outside'), 'outside');
    const list = join(directory, 'list');
    wrapProgram(directory, 'find', `$real "$@" > '${list}'; ${swapCommand(sub, outside)}; cat '${list}'`);
    await expect(copy(1)).rejects.toThrow('rsync failed');
    expect(spawnSync('grep', ['-rl', 'outside', to.root], { encoding: 'utf8' }).stdout).toBe('');
  });

  it('bring a write of equal size in the same second', async () => {
    await begin();
    await copy();
    from.sh('printf new > row; touch -d @1000.2 row');
    await finish();
    expect(to.sh('cat row')).toBe('new');
  });

  it('bring a write that keeps size and time, removals, and files that change their kind', async () => {
    from.sh('mkdir a; touch a/in b gone; ln -s a c; ln row twin');
    await begin();
    const since = await from.moves.source.mark(FIRST, false, signal);
    await copy();
    from.sh(
      'rm -r a b c gone twin; cp -p row twin; printf new > row; touch -d @1000.1 row; mkdir b c; touch a b/in c/in',
    );
    await copy(since);
    await finish();
    expect(to.sh(LIST)).toBe(from.sh(LIST));
  });

  it.each(['no crash', 'a crash between the renames'])(
    'keep an older copy of the target, after %s',
    async (crash) => {
      const aside = 'data.before-move0001';
      await to.volumes.create(DATA);
      to.sh('printf older > row');
      await begin();
      await copy();
      await to.moves.target.flush(FIRST, true, signal);
      if (crash !== 'no crash') {
        await rename(join(to.folder(), '..'), join(to.folder(aside), '..'));
        to = nodeAt(to.root);
      }
      expect(await to.moves.target.install(FIRST)).toEqual([aside]);
      expect(await to.moves.target.install(FIRST)).toEqual([aside]);
      expect(await to.moves.end(FIRST)).toEqual(['data']);
      expect([to.sh('cat row'), to.sh('cat row', aside)]).toEqual(['old', 'older']);
      expect(await readdir(join(to.root, 'volumes'))).toEqual(['data', aside]);
    },
  );

  it('end the rsync of an earlier round, and refuse that round also after a restart', async () => {
    const offer = await from.moves.source.offer(FIRST, signal);
    await begin();
    await attach();
    const late = expect(to.moves.target.receive(FIRST, { name: 'data' }, signal)).rejects.toThrow('is over');
    await to.moves.target.accept(SECOND, offer, [], signal);
    await late;
    await begin(SECOND);
    await expect(begin()).rejects.toThrow('is over');
    await expect(to.moves.target.install(SECOND)).rejects.toThrow('is over');
    await finish(SECOND);
    [from, to] = [nodeAt(from.root), nodeAt(to.root)];
    await expect(begin()).rejects.toThrow('is over');
    await expect(to.moves.target.install(FIRST)).rejects.toThrow('is over');
  });

  it('bring the receipt of shipped files', async () => {
    from.sh('printf receipt > ../shipped.json');
    expect((await from.moves.source.offer(FIRST, signal)).shipped).toEqual(['data']);
    await begin();
    await attach();
    const pass = { name: 'data', since: 0, isFinal: true, isReceipt: true };
    await Promise.all([
      from.moves.source.send(FIRST, pass, signal),
      to.moves.target.receive(FIRST, pass, signal),
    ]);
    await finish();
    expect(to.sh('ls; cat ../shipped.json')).toBe('row\nreceipt');
  });

  it('bring a size limit, which holds only once the files have arrived', async () => {
    await from.volumes.create(LIMITED);
    await begin();
    await begin(SECOND);
    const [folder, project, bytes] = vi.mocked(limitDirectory).mock.lastCall ?? [];
    expect([folder, bytes]).toEqual([to.folder('.arriving-move0001/data'), 0]);
    await finish(SECOND);
    expect(limitDirectory).toHaveBeenLastCalledWith(folder, project, 2 * 1024 * 1024);
    expect(await nodeAt(to.root).volumes.list()).toMatchObject([{ ...LIMITED, project }]);
    expect(to.sh('cat row')).toBe('old');
  });

  it('give each of two volumes that arrive together a limit of its own', async () => {
    const [one, other] = await Promise.all(
      ['one', 'other'].map((name) => to.volumes.replacements.stage(name, { ...LIMITED, name, createdAt: 0 })),
    );
    expect(one?.project).not.toBe(other?.project);
  });

  it('refuse a size limit at once if the target has no quotas', async () => {
    await from.volumes.create(LIMITED);
    vi.mocked(limitDirectory).mockRejectedValueOnce(new Error('ESRCH'));
    await expect(begin()).rejects.toThrow('needs project quotas');
  });

  it('trust no unsealed file after a reboot', async () => {
    await begin();
    await copy();
    to.sh('printf bad > row; touch -d @1000.1 row', '.arriving-move0001/data');
    await writeFile(join(to.volumes.replacements.stagingPath(FIRST.id), '.boot'), 'an earlier boot');
    await begin(SECOND);
    await finish(SECOND);
    expect(to.sh('cat row')).toBe('old');
  });

  it('reach only the volumes of the move, in its direction, until its end', async () => {
    await from.volumes.create({ ...DATA, name: 'other' });
    await begin();
    await attach();
    await expect(
      from.moves.source.send(FIRST, { name: 'other', since: 0, isFinal: true }, signal),
    ).rejects.toThrow('is over');
    await expect(to.moves.target.receive(FIRST, { name: 'other' }, signal)).rejects.toThrow('is over');
    await expect(from.moves.target.receive(FIRST, { name: 'data' }, signal)).rejects.toThrow('is over');
    await expect(from.volumes.remove('data')).rejects.toThrow('in use');
    await Promise.all([from.moves.end(FIRST), to.moves.end(FIRST)]);
    await expect(begin(SECOND)).rejects.toThrow('is over');
    expect(await readdir(join(to.root, 'volumes'))).toEqual([]);
    await from.volumes.remove('data');
  });

  it('notice a write after the last pass', async () => {
    await begin();
    const since = await from.moves.source.mark(FIRST, true, signal);
    await from.moves.source.confirm(FIRST, since, signal);
    from.sh('printf new > row');
    await expect(from.moves.source.confirm(FIRST, since, signal)).rejects.toThrow('row changed');
  });

  it('refuse a plain container on either copy', async () => {
    await begin();
    await to.volumes.mount(await to.volumes.create(DATA), CONTAINER, signal);
    await expect(finish()).rejects.toThrow('in use by ccc');
    await from.volumes.mount(await from.volumes.inspect('data'), CONTAINER, signal);
    await expect(from.moves.source.confirm(FIRST, clock.now(), signal)).rejects.toThrow('stop it first');
    await expect(from.moves.source.offer(SECOND, signal)).rejects.toThrow('stop it first');
  });

  it('name missing room, a missing path and the missing package', async () => {
    const offer = await from.moves.source.offer(FIRST, signal);
    await expect(to.moves.target.accept(FIRST, { ...offer, diskBytes: 1e15 }, [], signal)).rejects.toThrow(
      'too full',
    );
    await expect(to.moves.target.accept(FIRST, offer, ['/not/there'], signal)).rejects.toThrow(
      'binds /not/there',
    );
    vi.stubEnv('PATH', directory);
    await expect(begin()).rejects.toThrow('install the package rsync');
  });
});

it.each([
  [{ name: 'other' }, 'other volumes'],
  [{ name: 'data', options: { type: 'none', o: 'bind', device: '/srv' } }, 'a file system of its own'],
])('an offer of %j is refused', (volume, message) => {
  const volumes = [{ labels: {}, options: {}, createdAt: 0, ...volume }];
  expect(() => checkedOffer({ volumes, shipped: [], bytes: 0, diskBytes: 0 }, ['data'])).toThrow(message);
});
