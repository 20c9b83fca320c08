// The life of a mirror as people lead it, under writing clients. Each test goes on where the one before ended.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { HAS_TOOLS, KEYS_FILE, REST_TARGET, useBackupBed } from '../cluster/backups/bed.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, type Host, lab } from '../cluster/support/lab.ts';
import { canMirror, type MirrorJson, MirrorScene, WAIT_MS } from './mirror/scene.ts';
import { shell } from './support/kernel.ts';
import { STEP_MS, skeinOn, useMixedLab } from './support/mixed_lab.ts';

const MIB = 2 ** 20;
const MOUNT = 'type=volume,src=shop_data,dst=/var/lib/postgresql/data';

describe.runIf(canMirror && HAS_TOOLS)('the life of a mirror', { timeout: STEP_MS }, () => {
  const scene = new MirrorScene(useBackupBed(() => useMixedLab(3)));
  const skein = (line: string, host: Host = 'h1') => skeinOn(host, line.split(' '));
  const thirdOf = ({ Home, Mirror }: MirrorJson) =>
    scene.cluster.workers.find((host) => host !== Home && host !== Mirror) ?? Home;
  const disksOn = async (host: Host) =>
    (await shell(host, 'ls /var/lib/skein/mirrors')).split('\n').filter(Boolean);
  const noneIsLeft = () =>
    eventually('no node has a disk', WAIT_MS, async () => {
      expect(await scene.mirrors()).toEqual([]);
      expect((await Promise.all(scene.cluster.workers.map(disksOn))).flat()).toEqual([]);
      return true;
    });
  const serverPid = async () =>
    (await scene.cluster.whole('shop_db', 1, WAIT_MS))[0]?.Status.ContainerStatus?.PID;

  beforeAll(() => scene.open(), STEP_MS);
  afterAll(() => scene.writers.stop());

  test('a label mirrors a new volume before its first task, and the link shows only ESP', async () => {
    const { Home, Mirror } = await scene.atRest();
    expect(await scene.cluster.on('h1').tasks('shop_db')).toHaveLength(1);
    const capture = (filter: string) =>
      shell(
        Home,
        `timeout 20 tcpdump -nq -c 5 -i eth0 'dst ${addressOf(Mirror)} and ${filter}' 2>/dev/null | grep -c IP; true`,
      );
    expect([await capture('esp'), await capture('tcp port 7800')]).toEqual(['5\n', '0\n']);
  });

  test('a larger label grows it, and a restart of both daemons stops nothing', async () => {
    await scene.deploy('160m');
    await scene.until('it has grown', ({ SizeBytes }) => SizeBytes === 160 * MIB);
    const { Home, Mirror } = await scene.atRest();
    await eventually('the file system has grown', WAIT_MS, async () => {
      const blocks = await shell(Home, 'stat -fc %b /var/lib/skein/volumes/shop_data/_data');
      return Number(blocks) * 4096 > 120 * MIB;
    });
    await scene.expectReserved([Home, Mirror]);
    const pid = await serverPid();
    for (const host of [Home, Mirror]) {
      await lab.stop(host, { hard: true });
      await scene.acknowledged();
      await lab.start(host);
      await scene.atRest();
    }
    expect(await serverPid()).toBe(pid);
  });

  test('a home whose machine stops in order closes its disk, and loses nothing', async () => {
    const { Home } = await scene.atRest();
    await shell(Home, 'touch /run/skein/end-containers');
    await lab.stop(Home);
    expect(await shell(Home, 'grep -c cs: /proc/drbd; true')).toBe('0\n');
    await lab.start(Home);
    await scene.atRest();
  });

  test('a move and a drain swap the roles, and a move elsewhere names its remedy', async () => {
    const before = await scene.atRest();
    const third = thirdOf(before);
    await expect(skein(`volume move shop_data ${third}`)).rejects.toThrow(
      `skein volume mirror --node ${third} shop_data`,
    );
    await skein(`volume move shop_data ${before.Mirror}`);
    expect(await scene.atRest()).toMatchObject({ Home: before.Mirror, Mirror: before.Home });
    await skein(`node drain ${before.Mirror}`);
    await scene.until('the home has left', ({ Home }) => Home === before.Home);
    await skein(`node update --availability active ${before.Mirror}`);
    await scene.atRest();
    await skein(`volume mirror --node ${third} shop_data`);
    expect(await scene.atRest()).toMatchObject({ Home: before.Home, Mirror: third });
    await eventually(
      'the earlier mirror is deleted',
      WAIT_MS,
      async () => (await disksOn(before.Mirror)).length === 0,
    );
  });

  test('without its label it is a plain folder, and the command mirrors that with its data', async () => {
    await expect(skein('volume mirror --off shop_data')).rejects.toThrow('remove the label skein.mirror');
    await skein(`service update --detach --mount-add ${MOUNT} shop_db`);
    await scene.atRest();
    await skein('volume mirror --off shop_data');
    await noneIsLeft();
    await scene.expectAllRows();
    await skein('volume mirror --size 128m shop_data');
    await scene.atRest();
  });

  test('a restored volume returns to its disk, and a failover takes that and no empty twin', async () => {
    const { Home } = await scene.atRest();
    await skein(`backup set --keys-file ${KEYS_FILE} ${REST_TARGET}`);
    await skein('backup now');
    await scene.acknowledged();
    await skein('service scale shop_db=0');
    await skein('volume restore shop_data');
    await skein('service scale shop_db=1');
    await scene.acknowledged();
    const lost = await scene.writers.lostOn(Home);
    expect(lost).not.toEqual([]);
    expect(lost).not.toContain(scene.writers.acknowledged[0]?.id);
    scene.writers.giveUp(lost);
    const { Mirror } = await scene.atRest();
    expect(await shell(Home, 'ls /var/lib/skein/volumes/shop_data.before-*/_data')).toContain('PG_VERSION');
    await skein(`volume create --node ${Mirror} shop_data`);
    await lab.kill(Home);
    await scene.acknowledged(Home);
    await lab.boot(Home);
    expect(await scene.atRest()).toMatchObject({ Home: Mirror });
  });

  test('a mirror that is behind waits for a person, and the old home sets its disk aside', async () => {
    const { Home, Mirror } = await scene.atRest();
    await scene.cutOff(Mirror);
    await scene.until('the home goes on alone', ({ State, IsServing }) => State === 'alone' && IsServing);
    await scene.expectAllRows();
    await lab.kill(Home);
    await lab.heal();
    const { Risk } = await scene.until('the advice', (one) => one.Risk.includes('volume promote'));
    expect(Risk).toContain('`skein volume promote shop_data`');
    expect(await scene.mirrors()).toMatchObject([{ Home, IsServing: false }]);
    await skein('volume promote --force shop_data');
    await scene.acknowledged(Home);
    const lost = await scene.writers.lostOn(Mirror);
    expect(lost).not.toEqual([]);
    scene.writers.giveUp(lost);
    await lab.boot(Home);
    expect(await scene.atRest()).toMatchObject({ Home: Mirror });

    // As docs/mirrors.md says.
    const files = await eventually('the disk is set aside', WAIT_MS, () =>
      shell(
        Home,
        'modprobe loop && mkdir -p /tmp/read && mount -t ext4 -o loop /var/lib/skein/mirrors/*.aside-*/data.img /tmp/read && ls /tmp/read/shop_data/_data',
      ),
    );
    expect(files).toContain('PG_VERSION');
    await shell(Home, 'umount /tmp/read && rm -r /var/lib/skein/mirrors/*.aside-*');
  });

  test('a new cluster on the same hosts finds the mirror with its data', async () => {
    await scene.atRest();
    for (const host of scene.cluster.hosts) {
      await skein('swarm leave --force', host);
    }
    await lab.mixed(scene.cluster.workers.length);
    await scene.until('the disks are found', ({ State }) => State === 'current');
    await scene.deploy('128m');
    await scene.atRest();
  });

  test('it outlives its stack, and ends with its volume', async () => {
    const { Home } = await scene.atRest();
    await skein('stack rm shop');
    await skein('volume prune --all --force', Home);
    expect(await scene.mirrors()).toMatchObject([{ State: 'current' }]);
    await eventually('the volume is removed', WAIT_MS, () => skein(`volume rm --node ${Home} shop_data`));
    await noneIsLeft();
  });
});
