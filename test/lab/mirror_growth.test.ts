// A mirror grows under writing clients, while its link breaks or after its skeind was killed.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, type Host, lab } from '../cluster/support/lab.ts';
import { canMirror, MirrorScene, WAIT_MS } from './mirror/scene.ts';
import { shell } from './support/kernel.ts';
import { STEP_MS, skeinOn, useMixedLab } from './support/mixed_lab.ts';

const MIB = 2 ** 20;
const DATA = '/var/lib/skein/volumes/shop_data/_data';

/** Has the host run `commands` once, just before its next resize. */
async function beforeResize(host: Host, commands: string): Promise<void> {
  await shell(
    host,
    `real=$(ls /usr/lib/drbd/drbdsetup-84 /lib/drbd/drbdsetup-84 | head -n1)
    printf '%s\\n' '#!/bin/sh' '[ "$1" != resize ] || { rm "$0"; ${commands}; }' \\
      "exec $real \\"\\$@\\"" >/usr/sbin/drbdsetup-84
    chmod +x /usr/sbin/drbdsetup-84`,
  );
}

describe.runIf(canMirror)('a mirror that grows', { timeout: STEP_MS }, () => {
  const scene = new MirrorScene(useMixedLab());
  const bytesOn = async (host: Host) => Number(await shell(host, `stat -fc %b ${DATA}`)) * 4096;

  beforeAll(() => scene.open(), STEP_MS);
  afterAll(() => scene.writers.stop());

  test('outlives a link that breaks just before the resize', async () => {
    const { Home, Mirror } = await scene.atRest();
    const before = await bytesOn(Home);
    // The link is then dead, but still counts as whole.
    await beforeResize(Home, `ip route add blackhole ${addressOf(Mirror)}; sleep 1`);
    await scene.deploy('192m');
    await scene.until(
      'the home goes on alone',
      (one) => one.State === 'alone' && one.Home === Home && one.IsServing,
    );
    await scene.acknowledged(Mirror);
    await shell(Home, `ip route del blackhole ${addressOf(Mirror)}`);
    await scene.atRest();
    await eventually('it has grown', WAIT_MS, async () => (await bytesOn(Home)) > before + 48 * MIB);
    const grown = await bytesOn(Home);

    await skeinOn('h1', ['volume', 'move', 'shop_data', Mirror]);
    expect(await scene.atRest()).toMatchObject({ Home: Mirror });
    expect(await bytesOn(Mirror)).toBe(grown);
  });

  test('takes writes again although its skeind dies during the resize', async () => {
    const { Home } = await scene.atRest();
    const before = await bytesOn(Home);
    await beforeResize(Home, '/etc/lab/skeind kill; touch /run/killed');
    await skeinOn('h1', ['volume', 'mirror', '--detach', '--size', '224m', 'shop_data']);
    await eventually('skeind is dead', WAIT_MS, async () =>
      (await shell(Home, 'ls /run')).includes('killed'),
    );
    expect(await scene.acknowledged()).toMatchObject({ host: Home });
    await lab.start(Home);
    await eventually('it has grown', WAIT_MS, async () => (await bytesOn(Home)) > before + 24 * MIB);
    expect(await scene.atRest()).toMatchObject({ Home });
  });

  test('is thawed by the next skeind if the resize was killed too', async () => {
    const { Home } = await scene.atRest();
    await lab.stop(Home, { hard: true });
    await shell(Home, `fsfreeze --freeze ${DATA}`);
    await lab.start(Home);
    expect(await scene.atRest()).toMatchObject({ Home });
  });
});
