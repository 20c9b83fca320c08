// Searches the kept logs of three nodes, beside `zstd -dc | grep` on the same lines: on each node at once, as by three
// logins. The daemons find the files at a restart. The search runs on a quarter of them, and then on all.
// Build, then as root: node dist/bench/logs.js [--megabytes 1000] [--rounds 3]
import { mkdir, mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pack } from '../worker/kept_logs/pack.ts';
import { addFiles, addPacked } from '../worker/kept_logs/task_folder.ts';
import { PROJECT, run, say } from './support/contender.ts';
import { Engine, until } from './support/engine.ts';
import { Lab, labOptions } from './support/lab.ts';
import { mebibytes, median, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { peakKib } from './support/processes.ts';

const HOSTS = ['h1', 'h2', 'h3'];
const FILE_BYTES = 8e6;
/** conmon reads a busy container in pieces of this size, so a line is split there. */
const PIECE_BYTES = 8192;
const LIMIT_MS = 60_000;
/** What skein gets, and the same for grep. */
const PATTERNS = [
  ['order 4711 ', '-F', 'order 4711 '],
  ['status=503 .*order 47\\d\\d ', '-E', 'status=503 .*order 47[0-9][0-9] '],
  ['(?i)ORDER 4711 ', '-iF', 'ORDER 4711 '],
] as const;

const { values } = readOptions({
  options: { megabytes: { type: 'string', default: '1000' }, rounds: { type: 'string', default: '3' } },
});
const lab = new Lab(labOptions());
const manager = new Engine(lab.socket('h1'));
const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
const skein = (host: string, ...words: readonly string[]) =>
  run(`${PROJECT}/bin/skein`, ['-H', `unix://${lab.socket(host)}`, ...words]);
const began = Date.now() - 24 * 3_600_000;

/** The log of a web server. */
function fileText(): string {
  let seed = 1;
  const below = (limit: number) => {
    seed = (seed * 48271) % 0x7fffffff;
    return seed % limit;
  };
  const lines: string[] = [];
  for (let bytes = 0, piece = 0; bytes < FILE_BYTES;) {
    const time = new Date(began + lines.length * 10).toISOString().slice(0, -1);
    const head = `${time}${String(below(1e6)).padStart(6, '0')}+00:00 stdout`;
    const status = below(50) === 0 ? 503 : 200;
    const text = `10.0.${below(4)}.${below(250)} "GET /api/cart/${below(5_000)} HTTP/1.1" status=${status} ${below(900)}ms order ${below(30_000)} trace=${below(2e9).toString(16)}`;
    piece += text.length;
    const line =
      piece < PIECE_BYTES
        ? `${head} F ${text}\n`
        : `${head} P ${text.slice(0, 9)}\n${head} F ${text.slice(9)}\n`;
    piece %= PIECE_BYTES;
    bytes += line.length;
    lines.push(line);
  }
  return lines.join('');
}

/** All files are copies of one, because the search cannot tell and the set-up stays short. */
async function prepare(): Promise<(files: number) => Promise<void>> {
  const plain = join(directory, 'log');
  await writeFile(plain, fileText());
  await run('zstd', ['-q', plain]);
  const handle = await open(plain);
  const file = { handle, from: 0, to: Number.POSITIVE_INFINITY, isCompressed: false };
  const span = (await pack(file, `${plain}.gz`, new AbortController().signal)) ?? { firstAt: 0, lastAt: 0 };
  await handle.close();
  const label = {
    serviceId: 'removed',
    serviceName: 'web',
    stack: '',
    slot: 1,
    tty: false,
    details: '',
    release: 1,
    isOneOff: false,
    hasCrashed: false,
    isComplete: true,
  };
  return async (files) => {
    for (const host of HOSTS) {
      const folder = `/var/lib/${lab.options.name}-lab/${host}/logs/${host.padEnd(25, '0')}`;
      await mkdir(join(directory, host), { recursive: true });
      await addFiles(folder, [], label);
      for (let sequence = 1; sequence <= files; sequence += 1) {
        await run('cp', [`${plain}.gz`, join(folder, 'copy')]);
        await addPacked(folder, join(folder, 'copy'), { ...span, sequence });
        await run('cp', [`${plain}.zst`, join(directory, host, `${sequence}.zst`)]);
      }
      await lab.command('stop', host);
      await lab.command('start', host);
    }
    await until(LIMIT_MS, 'all nodes answer', async () => {
      const found = await skein('h1', 'service', 'logs', '--tail', '1', 'web').catch(() => '');
      return HOSTS.every((host) => found.includes(`@${host}`));
    });
  };
}

async function timed(work: () => Promise<string>): Promise<{ readonly ms: number; readonly lines: number }> {
  const start = performance.now();
  const output = await work();
  return { ms: performance.now() - start, lines: output.split('\n').length - 1 };
}

async function compare([pattern, flag, forGrep]: (typeof PATTERNS)[number]): Promise<readonly string[]> {
  const grep = (host: string) =>
    run('sh', ['-c', 'zstd -dc "$0"/*.zst | LC_ALL=C grep "$1" "$2"', join(directory, host), flag, forGrep]);
  const hand: number[] = [];
  const own: number[] = [];
  let lines = 0;
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const byHand = await timed(async () => (await Promise.all(HOSTS.map(grep))).join(''));
    const bySkein = await timed(() =>
      skein('h1', 'service', 'logs', '--since', '3d', '--grep', pattern, 'web'),
    );
    if (byHand.lines !== bySkein.lines) {
      throw new Error(`grep found ${byHand.lines} lines for ${pattern}, and skein ${bySkein.lines}`);
    }
    hand.push(byHand.ms);
    own.push(bySkein.ms);
    lines = bySkein.lines;
  }
  return [
    pattern,
    String(lines),
    seconds(median(hand)),
    seconds(median(own)),
    (median(own) / median(hand)).toFixed(1),
  ];
}

async function clear(): Promise<void> {
  manager.close();
  await lab.command('down');
  await rm(directory, { recursive: true, force: true });
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void clear().finally(() => process.exit(1)));
}
try {
  say('raising three hosts');
  await lab.raise(HOSTS.length);
  await lab.initSwarm(manager, 'h1');
  const token = (await skein('h1', 'swarm', 'join-token', '-q', 'worker')).trim();
  for (const host of HOSTS.slice(1)) {
    await skein(host, 'swarm', 'join', '--token', token, `${lab.address('h1')}:2377`);
  }
  const layOut = await prepare();
  const all = Math.ceil((Number(values.megabytes) * 1e6) / FILE_BYTES / HOSTS.length);
  for (const files of [Math.ceil(all / 4), all]) {
    await layOut(files);
    const rows = [
      [`${(files * HOSTS.length * FILE_BYTES) / 1e6} MB`, 'lines', 'zstd | grep', 'skein', 'ratio'],
    ];
    for (const pattern of PATTERNS) {
      rows.push([...(await compare(pattern))]);
    }
    const peak = async (host: string) =>
      mebibytes(await peakKib((await lab.daemons(host)).get('skeind') ?? 0));
    const peaks = await Promise.all(HOSTS.map(async (host) => `${host} ${await peak(host)}`));
    process.stdout.write(`${table(rows)}\npeak memory of skeind: ${peaks.join(', ')}\n\n`);
  }
} finally {
  await clear();
}
