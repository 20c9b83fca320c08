// Times backups and a restore of one volume, beside restic by hand on the same files. Both write to a folder.
//   ./bench/run.sh backup [--files 20000] [--megabytes 2000]
import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { PROJECT, run, say } from './support/contender.ts';
import { Lab, labOptions } from './support/lab.ts';
import { mebibytes, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { peakKib, processorMs } from './support/processes.ts';
import { countRestic } from './support/restic_count.ts';

const FOLDERS = 200;

const { values } = readOptions({
  options: { files: { type: 'string', default: '20000' }, megabytes: { type: 'string', default: '2000' } },
});
const files = Number(values.files);
const fileBytes = Math.round((Number(values.megabytes) * 1e6) / files);
const lab = new Lab(labOptions());
const root = `/var/lib/${lab.options.name}-lab`;
const data = `${root}/h1/volumes/data/_data`;

let daemons: ReadonlyMap<string, number> = new Map();
const count = await countRestic();

const onHost = (line: string) => lab.command('exec', 'h1', ...line.split(' '));
const restic = (line: string) =>
  onHost(`restic -q -r ${root}/by-hand -p ${root}/keys --cache-dir ${root}/cache ${line}`);
const peak = async () => mebibytes(await peakKib(daemons.get('skeind') ?? 0));

async function writeFiles(every: number): Promise<void> {
  for (let index = 0; index < files; index += every) {
    await mkdir(`${data}/${index % FOLDERS}`, { recursive: true });
    await writeFile(`${data}/${index % FOLDERS}/${index}`, randomBytes(fileBytes));
  }
}

/** Of the daemons, and of the commands that this process has run. */
async function spentMs(): Promise<number> {
  const own = await processorMs([process.pid], { withChildren: false });
  return (await processorMs([process.pid, ...daemons.values()])) - own;
}

/** Up to the moment when all is on the disk. */
async function timed(work: () => Promise<string>) {
  await run('sync', ['-f', root]);
  const before = { runs: await count.runs(), spentMs: await spentMs() };
  const start = performance.now();
  const output = await work();
  await run('sync', ['-f', root]);
  return {
    ms: performance.now() - start,
    spentMs: (await spentMs()) - before.spentMs,
    runs: (await count.runs()) - before.runs,
    output,
  };
}

async function compare(what: string, byHand: string, line: string): Promise<readonly string[]> {
  say(what);
  const hand = await timed(() => restic(byHand));
  const own = await timed(() => onHost(`skein ${line}`));
  const pause = /paused for (.* s)/.exec(own.output)?.[1] ?? '';
  return [
    what,
    seconds(own.ms),
    seconds(hand.ms),
    (own.ms / hand.ms).toFixed(2),
    (own.spentMs / hand.spentMs).toFixed(2),
    String(own.runs),
    pause,
    await peak(),
  ];
}

try {
  await lab.raise(1);
  await writeFile(`${root}/keys`, 'RESTIC_PASSWORD=of-the-bench\nSKEIN_PASSPHRASE=of-the-managers\n');
  await run(`${PROJECT}/deploy/web-image.sh`, [`${root}/web.tar`]);
  await onHost(`skein swarm init --advertise-addr ${lab.address('h1')}`);
  await onHost(`skein image import ${root}/web.tar web:1`);
  await onHost('skein service create --name db --mount src=data,dst=/data web:1 /bin/sleep 9999');
  await onHost(`skein backup set --keys-file ${root}/keys --schedule @yearly ${root}/by-skein`);
  await restic('init');
  daemons = await lab.daemons('h1');
  const backUp = (what: string) => compare(what, `backup ${data}`, 'backup now');
  const rows = [
    ['', 'skein', 'restic', 'ratio', 'of processor time', "restic's runs", 'paused', "skeind's peak"],
    await backUp('empty volume'),
  ];
  await writeFiles(1);
  rows.push(await backUp('first backup'));
  await writeFiles(100);
  rows.push(await backUp('1 % changed'));
  rows.push(
    await compare('restore', `restore latest --target ${root}/restored`, 'volume restore --as copy data'),
  );
  await run('diff', ['-rq', data, `${root}/h1/volumes/copy/_data`]);
  process.stdout.write(`${values.megabytes} MB in ${files} files\n${table(rows)}\n`);
} finally {
  await lab.command('down');
  await count.end();
}
