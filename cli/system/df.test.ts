// What `skein system df` and `skein system prune` print, in docker's columns and words.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeDaemon, NOW, skein } from '../test/fake_daemon.ts';

const CREATED = NOW / 1000 - 7200;
const USAGE = {
  LayersSize: 30_000_000,
  Images: [
    {
      Id: `sha256:${'a'.repeat(64)}`,
      RepoTags: ['web:1'],
      Created: CREATED,
      Size: 20_000_000,
      SharedSize: 5_000_000,
      Containers: 1,
    },
    {
      Id: `sha256:${'b'.repeat(64)}`,
      RepoTags: [],
      Created: CREATED,
      Size: 15_000_000,
      SharedSize: 5_000_000,
      Containers: 0,
    },
  ],
  Containers: [
    {
      Id: 'c'.repeat(64),
      Names: ['/box'],
      Image: 'web:1',
      Command: 'sh -c "sleep 1000000"',
      Created: CREATED,
      State: 'exited',
      Status: 'Exited (0) 2 hours ago',
      SizeRw: 212,
      Mounts: [{ Type: 'volume' }, { Type: 'bind' }],
    },
  ],
  Volumes: [
    { Name: 'data', UsageData: { RefCount: 1, Size: 36 } },
    { Name: 'share', UsageData: { RefCount: 0, Size: -1 } },
  ],
};

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
  daemon.answers = { 'GET /system/df': { json: USAGE } };
});
afterEach(async () => await daemon.stop());
const run = (line: string, stdin = '') => skein(line.split(' '), { host: daemon.host, stdin });

describe('system df', () => {
  it('has a line for each kind', async () => {
    expect((await run('system df')).stdout).toBe(`\
TYPE            TOTAL     ACTIVE    SIZE      RECLAIMABLE
Images          2         1         30MB      15MB (50%)
Containers      1         0         212B      212B (100%)
Local Volumes   2         1         36B       0B (0%)
Build Cache     0         0         0B        0B
`);
  });

  it('has a table for each kind with --verbose', async () => {
    const { stdout } = await run('system df -v');
    expect(stdout).toBe(`\
Images space usage:

REPOSITORY   TAG       IMAGE ID       CREATED       SIZE      SHARED SIZE   UNIQUE SIZE   CONTAINERS
web          1         aaaaaaaaaaaa   2 hours ago   20MB      5MB           15MB          1
<none>       <none>    bbbbbbbbbbbb   2 hours ago   15MB      5MB           10MB          0

Containers space usage:

CONTAINER ID   IMAGE     COMMAND                  LOCAL VOLUMES   SIZE      CREATED       STATUS                   NAMES
cccccccccccc   web:1     "sh -c "sleep 100000…"   1               212B      2 hours ago   Exited (0) 2 hours ago   box

Local Volumes space usage:

VOLUME NAME   LINKS     SIZE
data          1         36B
share         0         N/A

Build cache usage: 0B
`);
  });
});

describe('system prune', () => {
  beforeEach(() => {
    daemon.answers = {
      'POST /containers/prune': { json: { ContainersDeleted: ['c1'], SpaceReclaimed: 1_000 } },
      'POST /networks/prune': { json: { NetworksDeleted: null } },
      'POST /volumes/prune': { json: { VolumesDeleted: [], SpaceReclaimed: 0 } },
      'POST /build/prune': { json: { CachesDeleted: [], SpaceReclaimed: 0 } },
      'POST /images/prune': { json: { ImagesDeleted: [{ Untagged: 'a:1' }], SpaceReclaimed: 2_000 } },
    };
  });

  it('says what goes, and does nothing without a yes', async () => {
    const { stderr } = await run('system prune --volumes --filter label=old', 'n\n');
    expect(stderr).toContain(`\
WARNING! This will remove:
  - all stopped containers
  - all networks not used by at least one container
  - all anonymous volumes not used by at least one container
  - all dangling images
  - unused build cache

  Items to be pruned will be filtered with:
  - label=old

Are you sure you want to continue? [y/N]`);
    expect(daemon.asked).toEqual([]);
  });

  it('asks for each kind and adds up the space', async () => {
    const { stdout } = await run('system prune -af --filter until=10h');
    expect(stdout).toBe(
      'Deleted Containers:\nc1\n\nDeleted Images:\nuntagged: a:1\n\nTotal reclaimed space: 3kB\n',
    );
    const filters = JSON.parse(daemon.request('POST /images/prune').query.get('filters') ?? '');
    expect(Object.keys(filters)).toEqual(['dangling', 'until']);
    expect((await run('system prune -f --volumes --filter until=10h')).code).toBe(125);
  });
});
