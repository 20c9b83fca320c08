// A volume moves between two workers: by skein, and by rsync with the same flags, two passes and a sync. In both, a
// hundredth of the files changes between the passes. rsync goes through ssh if --sshd names that server, and else unencrypted.
// Build, then as root: node dist/bench/volume_move.js [--megabytes 2000] [--files 20000] [--mbit 1000] [--sshd /usr/sbin/sshd]
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PROJECT, run, say, webArchive } from './support/contender.ts';
import { Engine, until } from './support/engine.ts';
import { Lab, labOptions } from './support/lab.ts';
import { mebibytes, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { peakKib } from './support/processes.ts';

const HOSTS = ['h1', 'h2', 'h3'];
const FOLDERS = 100;
const LIMIT_MS = 600_000;
/** skein sends files again that changed just before the move. */
const SETTLE_MS = 2_500;

const { values } = readOptions({
  options: {
    megabytes: { type: 'string', default: '2000' },
    files: { type: 'string', default: '20000' },
    mbit: { type: 'string' },
    sshd: { type: 'string' },
  },
});
const lab = new Lab(labOptions());
const manager = new Engine(lab.socket('h1'));
const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
const dataOf = (host: string) => `/var/lib/${lab.options.name}-lab/${host}/volumes/data/_data`;
const [config, pidFile] = [join(directory, 'server.conf'), join(directory, 'server.pid')];
const copy = join(dataOf('h3'), '../../../by-hand');
const skein = (host: string, line: string) =>
  run(`${PROJECT}/bin/skein`, ['-H', `unix://${lab.socket(host)}`, ...line.split(' ')]);
const sync = () => run('sync', ['-f', dataOf('h2')]);
const serves = async (host: string) => (await skein(host, 'ps -q')) !== '';

async function raise(): Promise<void> {
  await lab.raise(HOSTS.length);
  await lab.initSwarm(manager, 'h1');
  const token = (await skein('h1', 'swarm join-token -q worker')).trim();
  for (const host of HOSTS.slice(1)) {
    await skein(host, `swarm join --token ${token} ${lab.address('h1')}:2377`);
  }
  await writeFile(join(directory, 'image.tar'), await webArchive(directory));
  await skein('h1', `import ${directory}/image.tar web:1`);
  for (const host of values.mbit === undefined ? [] : HOSTS) {
    await lab.command(
      'exec',
      host,
      ...`tc qdisc add dev eth0 root tbf rate ${values.mbit}mbit burst 1m latency 50ms`.split(' '),
    );
  }
  await skein(
    'h1',
    'service create -d --name db --init --constraint node.hostname==h2 --mount src=data,dst=/data web:1 /bin/busybox sleep 9999',
  );
  await until(LIMIT_MS, 'the service runs', () => serves('h2'));
  await skein('h1', 'service update -d --constraint-rm node.hostname==h2 db');
}

/** rsync sends folder 0 first. */
async function writeFolder(number: number): Promise<void> {
  const folder = join(dataOf('h2'), String(number));
  const bytes = Math.round((Number(values.megabytes) * 1e6) / Number(values.files));
  await mkdir(folder, { recursive: true });
  for (let file = 0; file < Number(values.files) / FOLDERS; file += 1) {
    await writeFile(join(folder, String(file)), randomBytes(bytes));
  }
}

interface Server {
  readonly port: number;
  readonly command: string;
  readonly settings: readonly string[];
  /** The last arguments of the sending rsync. */
  readonly destination: readonly string[];
}

function rsyncDaemon(): Server {
  return {
    port: 873,
    command: `rsync --daemon --config=${config}`,
    settings: [
      `pid file = ${pidFile}`,
      'reverse lookup = no',
      '[data]',
      `path = ${copy}`,
      `hosts allow = ${lab.address('h2')}`,
      'uid = 0',
      'gid = 0',
      'read only = no',
    ],
    destination: [`${lab.address('h3')}::data`],
  };
}

async function sshDaemon(program: string): Promise<Server> {
  const [key, known] = [join(directory, 'key'), join(directory, 'known')];
  await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  await writeFile(known, `${lab.address('h3')} ${await readFile(`${key}.pub`, 'utf8')}`);
  return {
    port: 22,
    command: `${program} -f ${config}`,
    settings: [
      `PidFile ${pidFile}`,
      `ListenAddress ${lab.address('h3')}`,
      `HostKey ${key}`,
      `AuthorizedKeysFile ${key}.pub`,
      'AuthenticationMethods publickey',
      'StrictModes no',
    ],
    destination: [
      `--rsh=ssh -F none -i ${key} -o IdentityAgent=none -o BatchMode=yes -o UserKnownHostsFile=${known}`,
      `${lab.address('h3')}:${copy}`,
    ],
  };
}

/** @returns the whole time, and that of the second pass */
async function byHand({ port, command, settings, destination }: Server): Promise<readonly number[]> {
  await mkdir(copy);
  await writeFile(config, `${settings.join('\n')}\n`);
  await lab.command('exec', 'h3', 'sh', '-c', `${command} </dev/null`);
  await until(LIMIT_MS, 'the server listens', async () =>
    (await lab.command('exec', 'h3', 'ss', '-ltn')).includes(`:${port} `),
  );
  const pass = async () => {
    const began = performance.now();
    const flags = '-aHAXS --numeric-ids --delete --modify-window=-1'.split(' ');
    await lab.command('exec', 'h2', 'rsync', ...flags, `${dataOf('h2')}/`, ...destination);
    await sync();
    return performance.now() - began;
  };
  try {
    const first = await pass();
    await writeFolder(0);
    const second = await pass();
    return [first + second, second];
  } finally {
    process.kill(Number(await readFile(pidFile, 'utf8')));
  }
}

/** @returns the time until the service runs on the target, and how long it was stopped */
async function bySkein(): Promise<readonly number[]> {
  type Move = { Phase: string; Error: string; Bytes: number; Starting: readonly string[] };
  const when = async (what: string, holds: (move: Move) => boolean) => {
    await until(LIMIT_MS, what, async () => {
      const [move] = (await manager.call<{ Moves: Move[] }>('GET', '/skein/volumes/moves')).Moves;
      if (move?.Error) {
        throw new Error(move.Error);
      }
      return move !== undefined && holds(move);
    });
    return performance.now();
  };
  const began = performance.now();
  await manager.call('POST', '/skein/volumes/moves', { Name: 'data', To: 'h3' });
  await when('a tenth is copied', ({ Bytes }) => Bytes > Number(values.megabytes) * 1e5);
  await writeFolder(0);
  const stopped = await when('the service stops', ({ Phase }) => Phase !== 'copying');
  const ended = await when(
    'it runs again',
    ({ Phase, Starting }) => Phase === 'done' && Starting.length === 0,
  );
  await run('diff', ['-rq', dataOf('h2'), dataOf('h3')]);
  return [ended - began, ended - stopped];
}

/** Of the leader's manager, the source and the target. */
async function peaks(): Promise<readonly string[]> {
  const all = await Promise.all(HOSTS.map((host) => lab.daemons(host)));
  return Promise.all(
    all.map(async (pids) => mebibytes(await peakKib(pids.get('manager') ?? pids.get('skeind') ?? 0))),
  );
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
  say('raising three hosts, and writing the files');
  await raise();
  for (let folder = 0; folder < FOLDERS; folder += 1) {
    await writeFolder(folder);
  }
  await sync();
  say('rsync by hand');
  const hand = await byHand(values.sshd === undefined ? rsyncDaemon() : await sshDaemon(values.sshd));
  const [before] = await Promise.all([peaks(), sync(), sleep(SETTLE_MS)]);
  say('skein volume move');
  const times = [
    [`${values.megabytes} MB in ${values.files} files`, 'in all', 'stopped'],
    [values.sshd === undefined ? 'rsync, unencrypted' : 'rsync over ssh', ...hand.map(seconds)],
    ['skein', ...(await bySkein()).map(seconds)],
  ];
  const memory = [
    ['peak memory', 'leader', 'source', 'target'],
    ['before', ...before],
    ['after', ...(await peaks())],
  ];
  process.stdout.write(`${table(times)}\n\n${table(memory)}\n`);
} finally {
  await clear();
}
