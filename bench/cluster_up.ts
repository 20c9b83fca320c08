// Times `skein cluster up` on three bare servers, beside scp and apt on three others, one after the other and all at once.
//   ./bench/run.sh cluster_up skein_VERSION_ARCH.deb
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { run, say } from './support/contender.ts';
import { Servers } from './support/servers.ts';

const HOSTS = ['root@h1', 'root@h2', 'root@h3'];

if (process.argv[2] === undefined) {
  say('usage: bench/run.sh cluster_up PACKAGE (deploy/package.sh makes it)');
  process.exit(1);
}
const file = resolve(process.argv[2]);

async function secondsOf(what: string, work: (servers: Servers) => Promise<unknown>): Promise<number> {
  say(what);
  const folder = await mkdtemp(join(tmpdir(), 'skein-bench-'));
  const servers = new Servers(process.cwd(), folder, HOSTS.length);
  try {
    await servers.start();
    const start = performance.now();
    await work(servers);
    return (performance.now() - start) / 1_000;
  } finally {
    await servers.stop();
    await rm(folder, { recursive: true, force: true });
  }
}

async function byHand(servers: Servers, host: string): Promise<void> {
  const install = 'DEBIAN_FRONTEND=noninteractive apt-get install -y ./skein.deb';
  await run('nsenter', servers.asUser('scp', '-F', servers.sshConfig, file, `${host}:skein.deb`));
  await run('nsenter', servers.asUser('ssh', '-n', '-F', servers.sshConfig, host, install));
}

const inTurn = await secondsOf('by hand, in turn', async (servers) => {
  for (const host of HOSTS) {
    await byHand(servers, host);
  }
});
const up = await secondsOf('cluster up', (servers) =>
  run('nsenter', servers.asUser(...servers.clusterUp('--package', file, ...HOSTS))),
);
const atOnce = await secondsOf('by hand, at once', (servers) =>
  Promise.all(HOSTS.map((host) => byHand(servers, host))),
);
process.stdout.write(`cluster up: ${up.toFixed(1)} s\n`);
process.stdout.write(
  `the package by hand, in turn: ${inTurn.toFixed(1)} s, ratio ${(up / inTurn).toFixed(2)}\n`,
);
process.stdout.write(
  `the package by hand, at once: ${atOnce.toFixed(1)} s, ratio ${(up / atOnce).toFixed(2)}\n`,
);
