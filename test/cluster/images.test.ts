// Images without a registry on real daemons: they travel from managers and workers, follow a rebuilt tag, and stay while a
// service needs them. A registry of the lab takes Docker Hub's place, and has only names that begin with `public`.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { AnyImageRegistry, anyImageMirror } from './support/any_image.ts';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, logOf, projectRoot, socketOf, stateOf, taskNamespaceOf } from './support/lab.ts';

const REGISTRY = new URL(anyImageMirror).host;
const FLAGS = `--default-registry ${REGISTRY} --insecure-registry ${REGISTRY}`;
const WAIT_MS = 30_000;
const QUICK = '--detach --stop-grace-period 0s --update-parallelism 0 --rollback-parallelism 0';
const EVERYWHERE = `service create ${QUICK} --mode global`;

const cluster = useCluster({ managers: 2, workers: 2, flags: FLAGS });
const registry = new AnyImageRegistry((path) => path.includes('/public'));
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skt-images-'));
  await registry.start();
});
afterAll(async () => {
  await registry.stop();
  await rm(folder, { recursive: true, force: true });
});

function skein(host: Host, line: string, mayFail = false) {
  return run(`${projectRoot}bin/skein`, ['-H', `unix://${socketOf(host)}`, ...line.split(' ')], { mayFail });
}

/** The web image with one more file. @returns its id */
async function build(host: Host, name: string, bytes = 100): Promise<string> {
  await writeFile(join(folder, 'data'), randomBytes(bytes));
  await writeFile(join(folder, 'Dockerfile'), 'FROM web:1\nCOPY data /data\n');
  await skein(host, `build -t ${name} ${folder}`);
  await cluster.on(host).call('POST', '/build/prune?all=1');
  return ((await cluster.on(host).call('GET', `/images/${name}/json`)) as { Id: string }).Id;
}

async function has(host: Host, image: string): Promise<boolean> {
  return (await cluster.on(host).ask('GET', `/images/${image}/json`)).status === 200;
}

async function runningImages(host: Host, service: string): Promise<readonly string[]> {
  const all = (await cluster.on(host).call('GET', '/containers/json')) as {
    Names: string[];
    ImageID: string;
  }[];
  return all.filter(({ Names }) => Names[0]?.startsWith(`/${service}.`)).map(({ ImageID }) => ImageID);
}

async function runs(service: string, id: string, hosts = cluster.hosts): Promise<void> {
  for (const host of hosts) {
    await eventually(
      `${service} runs ${id} on ${host}`,
      WAIT_MS,
      async () => `${await runningImages(host, service)}` === id,
    );
  }
}

/** The leader also writes the service while an update ends, and a command that read it before would be refused. */
function change(host: Host, line: string) {
  return eventually(line, WAIT_MS, () => skein(host, line));
}

describe('an image that a manager built', () => {
  const versions = { first: '', second: '' };

  test('runs on every node, which gets only the layer that it lacks, and nothing from a registry', async () => {
    versions.first = await build('h2', 'public-app:1');
    expect((await skein('h1', `${EVERYWHERE} --name app public-app:1`)).stderr).toBe('');
    await runs('app', versions.first);
    const copies = (await logOf('h4')).filter((line) => line.includes('copied an image'));
    expect(copies.map((line) => JSON.parse(line).bytes < 20_000)).toEqual([true]);
    expect(await has('h4', 'public-app:1')).toBe(true);
  });

  test("is replaced by a rebuilt one at the next update, and not by a worker's", async () => {
    versions.second = await build('h1', 'public-app:1');
    await build('h3', 'public-app:1');
    expect((await change('h1', 'service update -d --label-add a=b app')).stderr).toContain(
      'keeps the earlier one',
    );
    await eventually('an update that changes nothing', WAIT_MS, () =>
      run('docker', [
        '-H',
        `unix://${socketOf('h1')}`,
        ...'service update -d --image public-app:1 app'.split(' '),
      ]),
    );
    await runs('app', versions.second);
  });

  test('outlives a prune of the cluster while the service could roll back to it', async () => {
    await build('h4', 'unused:1');
    const { stdout } = await skein('h2', 'image prune --cluster --force');
    expect(stdout).toMatch(/^(h\d {3}0 images deleted, 0B\n){4}Total reclaimed space: 0B\n$/);
    await build('h4', 'unused:1');
    expect((await skein('h2', 'image prune --cluster --force')).stdout).toMatch(/h4 {3}1 image deleted/);
    await change('h1', 'service rollback -d app');
    await runs('app', versions.first);
  });

  test('cannot lose its last two copies without force, and gets a new second one', async () => {
    for (const host of ['h3', 'h4'] as const) {
      await eventually(`${host} removes its copy`, WAIT_MS, () => skein(host, `image rm ${versions.second}`));
    }
    await skein('h1', 'image prune --force');
    const { stderr } = await skein('h1', `image rm ${versions.second}`, true);
    expect(stderr).toContain('the last copy but one of an image that service app runs or could roll back to');
    await skein('h1', `image rm --force ${versions.second}`);
    await eventually('a new second copy', WAIT_MS, async () => {
      const holders = await Promise.all(cluster.hosts.map((host) => has(host, versions.second)));
      return holders.filter(Boolean).length === 2;
    });
    await cluster.remove('app');
  });
});

describe('an image that a worker built', () => {
  test('reaches another worker, which shows how far it is and makes the sandbox meanwhile', async () => {
    const id = await build('h3', 'tool:1', 3_000_000);
    await lab.exec('h3', 'tc qdisc replace dev eth0 root tbf rate 4mbit burst 64k latency 100ms'.split(' '));
    try {
      const { stderr } = await skein('h1', `${EVERYWHERE} --name tool --constraint node.hostname==h4 tool:1`);
      expect(stderr).toBe('image tool:1 comes from worker h3\n');
      await eventually('progress', WAIT_MS, async () =>
        /Preparing .* \(image from h3: \d+% of 2\.8\d* MiB\)/.test(
          (await skein('h1', 'service ps tool')).stdout,
        ),
      );
      const task = (await skein('h1', 'service ps -q --no-trunc tool')).stdout.trim();
      await eventually('a sandbox', WAIT_MS, async () => existsSync(taskNamespaceOf('h4', task)));
      expect(await has('h4', id)).toBe(false);
    } finally {
      await lab.exec('h3', 'tc qdisc del dev eth0 root'.split(' '));
    }
    await runs('tool', id, ['h4']);
    await cluster.remove('tool');
  });

  test("does not replace a registry's image, unless the service names its id", async () => {
    const id = await build('h3', 'public:1');
    const { stderr } = await skein(
      'h1',
      `${EVERYWHERE} --name pub --no-resolve-image --constraint node.hostname==h4 public:1`,
    );
    expect(stderr).toContain('because a registry has this name');
    await cluster.whole('pub', 1, WAIT_MS);
    expect(await has('h4', id)).toBe(false);
    await change('h1', `service update -d --image public:1@${id} pub`);
    await runs('pub', id, ['h4']);
  });
});

describe("a node's disk", () => {
  test('loses an old copy by policy, and keeps what was built there or is needed for a rollback', async () => {
    await lab.stop('h4');
    await lab.start('h4', { SKEIN_LAB_FLAGS: `${FLAGS} --image-gc-age 1s` });
    await eventually('the copy is gone', WAIT_MS, async () => !(await has('h4', 'tool:1')));
    expect([await has('h4', 'unused:1'), await has('h4', 'public:1')]).toEqual([true, true]);
    await cluster.remove('pub');
    await eventually('the pulled image is gone', WAIT_MS, async () => !(await has('h4', 'public:1')));
  });

  test('may be full during a build, a pull and a commit, and the store stays whole', async () => {
    const store = join(stateOf('h3'), 'image');
    await lab.stop('h3');
    const move =
      'mv "$1" "$1.old"; mkdir "$1"; mount -t tmpfs -o size=64m skt-image "$1"; cp -a "$1.old/." "$1"';
    await run('sh', ['-ec', move, 'sh', store]);
    await lab.start('h3', { SKEIN_LAB_FLAGS: FLAGS });
    await skein('h3', 'run --name box --network none web:1 busybox cp /bin/busybox /copy');
    await writeFile(join(folder, 'data'), randomBytes(1_000_000));
    const contents = async () => [
      (await skein('h3', 'images -aq')).stdout,
      (await run('sh', ['-c', 'cd "$1"; ls blobs/sha256 l incoming unpacking', 'sh', store])).stdout,
    ];
    const before = await contents();
    const fill = () => run('sh', ['-c', 'cat /dev/zero >> "$1/filler"', 'sh', store], { mayFail: true });
    await fill();
    await run('truncate', ['-s', '-200K', join(store, 'filler')]);
    const additions = [`build -t full:1 ${folder}`, 'pull public:2', 'commit box full:2'];
    for (const line of additions) {
      expect((await skein('h3', line, true)).stderr, line).toMatch(
        /no space left on device.*skein image prune/,
      );
    }
    expect(await contents()).toEqual(before);
    await fill();
    await skein('h3', 'image rm --force tool:1');
    await rm(join(store, 'filler'));
    for (const line of [...additions, 'run --rm --network none full:2 busybox cmp /copy /bin/busybox']) {
      await skein('h3', line);
    }
  });
});
