// The main job on an emulated arm64 machine, which runs the package that this machine makes for it. It leads a cluster with an
// amd64 host. Each test goes on where the one before ended.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { AnyImageRegistry, anyImageMirror } from '../cluster/support/any_image.ts';
import { Cluster, init, token } from '../cluster/support/cluster.ts';
import { NPM_ENV, run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, type Host, lab, projectRoot } from '../cluster/support/lab.ts';
import { parseWeb } from '../cluster/support/traffic.ts';
import { BUILD_LIMIT_MS, makePackages } from '../install/packages.ts';
import { shell } from './support/kernel.ts';
import { skeinOn } from './support/mixed_lab.ts';

const STEP_LIMIT_MS = 600_000;
const PAGE = 'cgi-bin/index.cgi';
const FLAGS = `--registry-mirror ${anyImageMirror}`;

const cluster = new Cluster({ managers: 1, workers: 1 });
const registry = new AnyImageRegistry();
const folder = mkdtempSync(join(tmpdir(), 'skt-arm64-'));

function commandOn(host: Host) {
  return async (line: string, ...more: readonly string[]) =>
    (await skeinOn(host, [...line.split(' '), ...more])).trim();
}
const arm64 = commandOn('h1');
const amd64 = commandOn('h2');
const replicasOn = async (skein: typeof arm64) => (await skein('ps -q -f name=web')).split('\n');

async function everyReplicaAnswers(replicas: number, ask: () => Promise<string>): Promise<void> {
  const seen = new Set<string>();
  await eventually(`${replicas} replicas answer`, 30_000, async () => {
    seen.add(parseWeb(await ask()).host);
    return seen.size >= replicas;
  });
  expect(seen.size).toBe(replicas);
}

async function publishedPortsReach(replicas: number): Promise<void> {
  for (const address of cluster.hosts.map(addressOf)) {
    const curl = ['curl', '-fsS', '-m', '20', '--noproxy', '*', `http://${address}:8080/${PAGE}`];
    await everyReplicaAnswers(replicas, async () => (await lab.exec('client', curl)).stdout);
  }
}

beforeAll(async () => {
  await lab.down();
  const made = await run(`${projectRoot}deploy/lab-vm/image.sh`, ['base', 'arm64'], {
    env: NPM_ENV,
    timeoutMs: BUILD_LIMIT_MS,
  });
  const base = made.stdout.trim();
  await makePackages(folder, readFileSync(join(base, 'node')), 'arm64');
  await lab.up(2, { SKEIN_LAB_VM_PACKAGE: join(folder, 'skein.deb'), SKEIN_LAB_FLAGS: FLAGS }, ['h2']);
  await registry.start(join(base, 'busybox'));
}, 3 * BUILD_LIMIT_MS);
afterAll(async () => {
  await registry.stop();
  await lab.down();
  rmSync(folder, { recursive: true, force: true });
});
beforeEach(({ onTestFailed }) => onTestFailed(() => cluster.showLogs()));

describe('a cluster of arm64 and amd64', { timeout: STEP_LIMIT_MS }, () => {
  test('the package has the machine code of arm64 alone, and its command runs', async () => {
    const { stdout } = await run('tar', ['-tzf', join(folder, 'skein.tar.gz')]);
    expect(stdout).not.toMatch(/x64$|koffi-linux-x64/m);
    expect(
      await shell('h1', `/usr/lib/skein/bin/skein version --format '{{.Client.Arch}} {{.Server.Arch}}'`),
    ).toBe('arm64 arm64\n');
  });

  test('the arm64 machine makes the swarm, and the amd64 host joins', async () => {
    await init('h1');
    await cluster.bePatient(true);
    await amd64(`swarm join --token ${await token('Worker')} ${addressOf('h1')}:2377`);
    const format = '{{.Description.Platform.Architecture}} {{.Spec.Role}} {{.Status.State}}';
    await eventually('both nodes are ready', 30_000, async () => {
      const nodes = await arm64('node inspect --format', format, ...(await arm64('node ls -q')).split('\n'));
      expect(nodes.split('\n').sort()).toEqual(['aarch64 manager ready', 'x86_64 worker ready']);
      return true;
    });
  });

  test("each node pulls its own processor's image, and runs it under the filter of system calls", async () => {
    await arm64('network create -d overlay shop');
    await arm64(
      'service create -d --name web --replicas 2 --network shop -p 8080:80 --stop-grace-period 1s web:1',
    );
    await cluster.whole('web', 2, 60_000);
    for (const [skein, machine] of [
      [arm64, 'aarch64'],
      [amd64, 'x86_64'],
    ] as const) {
      const [id] = await replicasOn(skein);
      const said = await skein(`exec ${id} sh -c`, 'uname -m; grep Seccomp: /proc/1/status');
      expect(said).toBe(`${machine}\nSeccomp:\t2`);
    }
  });

  test('the published port of each node leads to both replicas', () => publishedPortsReach(2));

  test('the name leads to the VIP, and the VIP to both replicas, from each node', async () => {
    const vip = await cluster.vip('web', 'shop');
    for (const skein of [arm64, amd64]) {
      const [id] = await replicasOn(skein);
      expect(await skein(`exec ${id} nslookup -type=a web.`)).toContain(`Address: ${vip}`);
      await everyReplicaAnswers(2, () => skein(`exec ${id} wget -q -O - http://${vip}/${PAGE}`));
    }
  });

  test('files are copied into a container and out of it', async () => {
    const [id] = await replicasOn(arm64);
    await arm64(`cp ${projectRoot}LICENSE ${id}:/tmp/file`);
    await arm64(`cp ${id}:/tmp/file ${folder}/back`);
    expect(readFileSync(`${folder}/back`)).toEqual(readFileSync(`${projectRoot}LICENSE`));
  });

  test('the service scales up and down', async () => {
    for (const replicas of [4, 1]) {
      await arm64(`service scale -d web=${replicas}`);
      await cluster.whole('web', replicas, 60_000);
      await eventually('no other replica runs', 30_000, async () => {
        const all = [...(await replicasOn(arm64)), ...(await replicasOn(amd64))];
        return all.filter((id) => id !== '').length === replicas;
      });
      await publishedPortsReach(replicas);
    }
  });
});
