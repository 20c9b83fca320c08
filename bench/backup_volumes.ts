// What a backup costs for each volume, on a host with few and with many. Each service writes ten volumes of one file.
// With --busy it goes on writing one of them, so that each part needs a pause and a second pass.
//   ./bench/run.sh backup_volumes [--volumes 50,500] [--busy]
import { writeFile } from 'node:fs/promises';
import { PROJECT, run, say } from './support/contender.ts';
import { Lab, labOptions } from './support/lab.ts';
import { table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { processorMs } from './support/processes.ts';
import { countRestic } from './support/restic_count.ts';

const VOLUMES_OF_A_SERVICE = 10;
const IMAGE = 'web:1';

const { values } = readOptions({
  options: { volumes: { type: 'string', default: '50,500' }, busy: { type: 'boolean', default: false } },
});
const lab = new Lab(labOptions());
const root = `/var/lib/${lab.options.name}-lab`;
const skein = (line: string) => lab.command('exec', 'h1', 'skein', ...line.split(' '));

function composeFile(volumes: number): string {
  const names = Array.from({ length: volumes }, (_, index) => `v${index}`);
  const afterwards = values.busy ? 'while sleep 0.8; do echo rows >$$one/file; done' : 'exec sleep 99999';
  const services: Record<string, object> = {};
  for (let first = 0; first < volumes; first += VOLUMES_OF_A_SERVICE) {
    services[`s${first}`] = {
      image: IMAGE,
      init: true,
      network_mode: 'none',
      command: ['/bin/sh', '-c', `for one in /data/*; do echo rows >$$one/file; done; ${afterwards}`],
      volumes: names.slice(first, first + VOLUMES_OF_A_SERVICE).map((name) => `${name}:/data/${name}`),
    };
  }
  return JSON.stringify({ services, volumes: Object.fromEntries(names.map((name) => [name, {}])) });
}

/** In the order of the table's columns. */
async function meters(): Promise<readonly number[]> {
  const daemons = await lab.daemons('h1');
  const skeind = [daemons.get('skeind') ?? 0];
  const own = await processorMs(skeind, { withChildren: false });
  const manager = await processorMs([daemons.get('manager') ?? 0]);
  return [performance.now(), own, manager, (await processorMs(skeind)) - own, await restic.runs()];
}

async function costOfEach(volumes: number): Promise<readonly number[]> {
  say(`${volumes} volumes`);
  await lab.raise(1);
  await writeFile(`${root}/keys`, 'RESTIC_PASSWORD=of-the-bench\nSKEIN_PASSPHRASE=of-the-managers\n');
  await writeFile(`${root}/compose.json`, composeFile(volumes));
  await run(`${PROJECT}/deploy/web-image.sh`, [`${root}/web.tar`]);
  await skein(`swarm init --advertise-addr ${lab.address('h1')}`);
  await skein(`image import ${root}/web.tar ${IMAGE}`);
  await skein(`stack deploy -c ${root}/compose.json many`);
  await skein(`backup set --keys-file ${root}/keys --schedule @yearly ${root}/by-skein`);
  say('backup');
  const before = await meters();
  await skein('backup now');
  return (await meters()).map((value, at) => (value - (before[at] ?? 0)) / volumes);
}

const restic = await countRestic();
try {
  const rows = [['volumes', 'wall', 'skeind', 'manager', 'restic and tools', "restic's runs"]];
  for (const volumes of values.volumes.split(',')) {
    rows.push([volumes, ...(await costOfEach(Number(volumes))).map((value) => value.toFixed(2))]);
  }
  process.stdout.write(`For each volume: wall time and processor time in ms\n${table(rows)}\n`);
} finally {
  await lab.command('down');
  await restic.end();
}
