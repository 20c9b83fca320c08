import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { tarOf, tarOfFiles } from '../../../test/support/images/tar.ts';
import type { CommitOptions, LocalImage } from '../api.ts';
import { LocalImageStore } from '../local_store.ts';

const { signal } = new AbortController();

describe('an image with a layer on top of another one', () => {
  let directory: string;
  let store: LocalImageStore;
  let base: LocalImage;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skt-layer-'));
    const options = { directory, insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' };
    store = new LocalImageStore({ clock: systemClock, log: silentLogger }, options);
    await store.start();
    const changes = ['CMD ["old"]', 'ENV A=1 B=1', 'EXPOSE 80'];
    const rootfs = Readable.from([tarOfFiles({ 'etc/motd': 'hello' })]);
    base = await store.import(rootfs, { reference: 'base:1', changes, message: '', signal });
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const commit = (layer: Buffer, options: Partial<CommitOptions> = {}): Promise<LocalImage> =>
    store.commit(base.id, Readable.from([layer]), {
      reference: 'made:1',
      author: 'me',
      comment: 'why',
      createdBy: 'sh',
      config: {},
      changes: [],
      signal,
      ...options,
    });

  it('has both layers, and the old defaults as far as nobody changes them', async () => {
    const config = { Cmd: ['own'], Env: ['A=1', 'B=2'] };
    const image = await commit(tarOfFiles({ new: 'x' }), { config, changes: ['ENV A=3'] });
    expect(image).toMatchObject({ repoTags: ['made:1'], author: 'me', comment: 'why' });
    expect(image.diffIds.slice(0, -1)).toEqual(base.diffIds);
    expect(image.config).toMatchObject({ cmd: ['own'], env: ['A=3', 'B=2'], exposedPorts: ['80/tcp'] });
    const [newest, oldest] = await store.history('made:1');
    expect([newest?.comment, newest?.createdBy, oldest?.comment]).toEqual(['why', 'sh', 'Imported from -']);
    await store.remove('base:1', { force: false, isRunning: () => false });
    expect((await store.hold(image.id, 'c1')).lowerDirs).toHaveLength(2);
  });

  it('reads its changes as the lines of a Dockerfile', async () => {
    const changes = ['ENV A=x$A\nWORKDIR sub', 'HEALTHCHECK --interval=2s CMD true', 'ONBUILD RUN a'];
    const image = await commit(tarOf([]), { config: { WorkingDir: '/w' }, changes });
    expect(image.config).toMatchObject({
      env: ['A=x1', 'B=1'],
      workingDir: '/w/sub',
      healthcheck: { intervalMs: 2000 },
      onBuild: ['RUN a'],
    });
  });

  it('forgets the old command with the old entrypoint', async () => {
    const image = await commit(tarOfFiles({ new: 'x' }), { changes: ['ENTRYPOINT ["new"]'] });
    expect(image.config).toMatchObject({ entrypoint: ['new'], cmd: [] });
  });

  it('has no layer for a container that changed nothing', async () => {
    const image = await commit(tarOf([]));
    expect(image.diffIds).toEqual(base.diffIds);
    expect((await store.history('made:1'))[0]).toMatchObject({ comment: 'why', sizeBytes: 0 });
  });
});
