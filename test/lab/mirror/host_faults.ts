// What real hosts do to a mirror without dying: disks hang, links are poor, and people reboot, trim, monitor and restore.
import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { eventually } from '../../cluster/support/eventually.ts';
import { type Host, lab, runDirectoryOf } from '../../cluster/support/lab.ts';
import { shell } from '../support/kernel.ts';
import { skeinOn } from '../support/mixed_lab.ts';
import { WAIT_MS } from './scene.ts';
import { diskFails, type Faults, otherThan, type Stage, survives } from './stage.ts';

const MIB = 2 ** 20;
const DATA = '/var/lib/skein/volumes/shop_data/_data';

const skein = (line: string, host: Host = 'h1') => skeinOn(host, line.split(' '));

async function diskHangs(stage: Stage, host: Host): Promise<void> {
  await lab.stall(host, true);
  try {
    await survives(stage, otherThan(stage, host));
  } finally {
    await lab.stall(host, false);
  }
}

async function isTrimmed({ scene, home, mirror }: Stage): Promise<void> {
  await expect(shell(home, `fstrim ${DATA}`)).rejects.toThrow('not supported');
  // A request to write zeros still punches a hole, on both nodes.
  const file = `${DATA}/zeros`;
  await shell(
    home,
    `fallocate -l 4M ${file} && dd if=/dev/zero of=${file} bs=4k count=200 seek=3 conv=notrunc,fsync`,
  );
  await shell(home, `rm ${file}`);
  await scene.expectReserved([home, mirror]);
}

/** @param shape words of netem, for all that these hosts send */
async function withLink(hosts: readonly Host[], shape: string, work: () => Promise<void>): Promise<void> {
  await Promise.all(hosts.map((host) => shell(host, `tc qdisc add dev eth0 root netem ${shape}`)));
  try {
    await work();
  } finally {
    await Promise.all(hosts.map((host) => shell(host, 'tc qdisc del dev eth0 root')));
  }
}

/** A commit that waits behind 2 MiB of the copy gives each of the two clients two rows here. */
async function copiesSlowly(stage: Stage): Promise<void> {
  const { scene, home, mirror } = stage;
  await withLink([home], 'rate 2mbit', async () => {
    await diskFails(stage, mirror);
    const { LeftBytes } = await scene.until(
      'the copy has begun',
      (one) => one.State === 'copying' && one.LeftBytes < one.SizeBytes - 2 * MIB,
    );
    const rows = scene.writers.acknowledged.length;
    await scene.until('the copy advances', (one) => one.LeftBytes < LeftBytes - 4 * MIB);
    expect(scene.writers.acknowledged.length - rows).toBeGreaterThan(15);
  });
}

function losesPackets({ scene, home, mirror }: Stage): Promise<void> {
  return withLink([home, mirror], 'loss 10%', async () => {
    const rows = scene.writers.acknowledged.length;
    await eventually('rows are written', WAIT_MS, () => scene.writers.acknowledged.length > rows + 50);
  });
}

/** Only the container that has a file of the disk open must end. */
async function bindsRoot({ scene, home, mirror }: Stage): Promise<void> {
  const sleep = 'exec busybox sleep 9999';
  const agents = {
    follows: ['/:/host:ro', sleep],
    keeps: ['/:/host:ro,rprivate', sleep],
    reads: ['/:/host:ro', `${sleep} </host${DATA}/PG_VERSION`],
  } as const;
  for (const [name, [bind, script]] of Object.entries(agents)) {
    await skeinOn(home, [
      'run',
      '-d',
      '--name',
      name,
      '--network',
      'none',
      '-v',
      bind,
      '--entrypoint',
      'sh',
      'postgres:test',
      '-c',
      script,
    ]);
  }
  const names = Object.keys(agents).join(' ');
  try {
    expect(await skein('exec follows busybox cat /proc/mounts', home)).toContain('/dev/drbd');
    await skein(`volume move shop_data ${mirror}`);
    await scene.acknowledged(home);
    expect(await skein(`inspect --format {{.State.Running}} ${names}`, home)).toBe('true\ntrue\nfalse\n');
  } finally {
    await skein(`rm --force --volumes ${names}`, home);
  }
}

/** @returns what systemd has said meanwhile */
async function reboots(stage: Stage, host: Host): Promise<string> {
  await lab.shutDown(host);
  const said = await readFile(`${runDirectoryOf(host)}/console.log`, 'utf8');
  await survives(stage, otherThan(stage, host));
  await lab.boot(host);
  expect(said).toContain('Restarting system');
  expect(said, said).not.toMatch(/Waiting for process|Syncing filesystems.*timed out|Not all file systems/);
  return said;
}

async function rebootsWithoutSkeind(stage: Stage, line: string): Promise<void> {
  await shell(stage.home, line);
  await stage.scene.acknowledged();
  expect(await reboots(stage, stage.home)).toContain('closing the mirrored disk');
}

async function backsUpDuringFailover(stage: Stage): Promise<void> {
  const { scene, home, mirror } = stage;
  // It may fail, but it must end.
  const backup = skein('backup now').catch(() => undefined);
  await eventually('restic runs', WAIT_MS, () => shell(home, 'pidof restic'));
  await lab.kill(home);
  await survives(stage, mirror);
  await lab.boot(home);
  await backup;
  await scene.atRest();
  await skein('backup now');
}

/** Only the rows since the backup are given up, and the node sets those aside once. */
async function isRestored({ scene, home }: Stage): Promise<void> {
  const asides = async () => (await skein('volume ls -q', home)).match(/^shop_data\.before-/gm)?.length ?? 0;
  const earlier = await asides();
  const saved = new Set(scene.writers.acknowledged.map(({ id }) => id));
  await skein('backup now');
  await scene.acknowledged();
  await skein('service scale shop_db=0');
  await skein('volume restore shop_data');
  await skein('service scale shop_db=1');
  await scene.acknowledged();
  const lost = await eventually('the rows are served', WAIT_MS, () => scene.writers.lostOn(home));
  expect(lost).not.toEqual([]);
  expect(lost.filter((id) => saved.has(id))).toEqual([]);
  scene.writers.giveUp(lost);
  await scene.atRest();
  expect(await asides()).toBe(earlier + 1);
}

export const HOST_FAULTS = {
  "the home's disk hangs": (stage) => diskHangs(stage, stage.home),
  "the mirror's disk hangs": (stage) => diskHangs(stage, stage.mirror),
  'the home runs fstrim': isTrimmed,
  'the link is slow during a copy': copiesSlowly,
  'the link loses packets': losesPackets,
  'containers bind / during a swap': bindsRoot,
  'the home reboots in order': async (stage) => {
    expect(await reboots(stage, stage.home)).not.toContain('closing the mirrored disk');
  },
  'the mirror reboots in order': async (stage) => {
    await reboots(stage, stage.mirror);
  },
  'the home reboots while skeind is stopped': (stage) =>
    rebootsWithoutSkeind(stage, 'systemctl stop skeind.socket skeind'),
  // skeind ignores this signal. The shorter limit only spares the test two minutes.
  'the home reboots and skeind does not end': (stage) =>
    rebootsWithoutSkeind(
      stage,
      `printf '[Service]\\nTimeoutStopSec=10\\nKillSignal=SIGWINCH\\n' >/etc/systemd/system/skeind.service.d/deaf.conf
      systemctl daemon-reload`,
    ),
  'the home loses power during a backup': backsUpDuringFailover,
  'the volume is restored': isRestored,
} satisfies Faults;
