// The log of a task fills the disk of the only manager. Every command works or names the full disk, and the steps of
// docs/troubleshooting.md lead out. skeind's whole root is on a small disk. Each test continues from the one before.
import { mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, init, WEB_IMAGE } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { lab, projectRoot, stateOf } from './support/lab.ts';
import { MIB } from './support/services.ts';

const ROOT = stateOf('h1');
const FULL = /disk.* is full|no space left on device/i;
/** The supervisor's longest pause between two starts of a manager is 30 s. */
const BACK = { timeout: 90_000, interval: 250 };

const cluster = new Cluster({ managers: 1 });
const folder = mkdtempSync(join(tmpdir(), 'skt-full-'));
const DISK = `${folder}.disk`;
const freeBytes = () => statfsSync(ROOT).bavail * statfsSync(ROOT).bsize;
const attempt = (line: string) =>
  lab.exec('h1', ['skein', ...line.split(' ')], { mayFail: true, input: 'x'.repeat(9_000) });
const skein = async (line: string) => (await lab.exec('h1', ['skein', ...line.split(' ')])).stdout.trim();
/** Takes what a command has freed, as the task's next lines would. */
const fillUp = () =>
  run('sh', ['-c', 'for pass in 1 2; do sync -f "$0"; dd if=/dev/zero bs=1k >>"$0/filler"; done', ROOT], {
    mayFail: true,
  });
let bystander = '';

beforeAll(async () => {
  await lab.down();
  mkdirSync(ROOT, { recursive: true });
  // On ext4 a new folder needs room too. A machine without loop devices gets a tmpfs.
  const ext4 = 'truncate -s 85M "$1" && mkfs.ext4 -qF -m 0 "$1" && mount -o loop "$1" "$0"';
  await run('sh', ['-c', `${ext4} || mount -t tmpfs -o size=80m skt-root "$0"`, ROOT, DISK]);
  await lab.up(1);
  await init('h1');
  await run(`${projectRoot}deploy/web-image.sh`, [`${folder}/web.tar`]);
  writeFileSync(`${folder}/Dockerfile`, `FROM ${WEB_IMAGE}\nRUN echo x >/x\n`);
  await skein(`image import ${folder}/web.tar ${WEB_IMAGE}`);
  await skein(`service create -d --name calm ${WEB_IMAGE} sleep 1000`);
  const options = '--init --log-driver json-file --log-opt max-size=1g --mount source=data,target=/data';
  await skein(`service create -d --name chatty ${options} ${WEB_IMAGE} sleep 1000`);
  for (const name of ['one', 'two', 'three']) {
    await skein(`run -d --init --name ${name} ${WEB_IMAGE} sleep 1000`);
  }
  await skein('volume create spare');
  await skein('network create -d bridge spare');
  bystander = (await cluster.whole('calm', 1))[0]?.ID ?? '';
  await cluster.whole('chatty', 1);
  const flood = 'echo rows >/data/table; yes $(seq -s, 1000) | head -c 85000000 >/proc/1/fd/1';
  await lab.exec('h1', ['skein', 'exec', 'chatty.1', 'sh', '-c', flood]);
  await eventually('a full disk', 30_000, () => freeBytes() < MIB);
});
afterAll(async () => {
  rmSync(folder, { recursive: true, force: true });
  rmSync(DISK, { force: true });
  await lab.kill('h1');
  await run('umount', ['--lazy', ROOT], { mayFail: true });
  await lab.down();
});

test.each([
  'config create big -',
  'service rm chatty',
  `run --rm ${WEB_IMAGE} true`,
  'volume create more',
  'network create -d bridge more',
  'network rm spare',
  'image import FOLDER/web.tar other:2',
  'build -t other:3 FOLDER',
  'commit one other:4',
  'cp FOLDER/web.tar one:/',
  'restart -t 0 three',
])('`%s` names the full disk', async (line) => {
  await fillUp();
  const { code, stderr } = await attempt(line.replace('FOLDER', folder));
  expect(stderr).toMatch(FULL);
  expect(code).not.toBe(0);
});

test.each([
  'info',
  'ps --all --size',
  'logs --tail 1 chatty.1',
  'exec one true',
  'stop one',
  'rm -f two',
  'volume rm spare',
  'network prune --force',
  `image tag ${WEB_IMAGE} other:1`,
  'image rm other:1',
  'system prune --all --force',
])('`%s` works', async (line) => {
  await fillUp();
  expect(await attempt(line)).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('internal error'),
  });
});

test('skeind starts again', async () => {
  await lab.stop('h1');
  await fillUp();
  await lab.start('h1');
  await expect.poll(() => skein('ps')).toContain('chatty.1');
});

test('the doctor leads to `system df`, which names the log', async () => {
  await fillUp();
  expect((await attempt('doctor')).stdout).toContain('skein system df --verbose');
  expect((await attempt('system df')).stderr).toMatch(/Logs of containers take [\d.]+MB/);
  expect(await skein('system df --verbose')).toMatch(
    /Logs space usage:\n\n.*\n\w{12} +\d\d[\d.]*MB +chatty\.1\./,
  );
});

test('the task is stopped, and its removal frees its log', async () => {
  await fillUp();
  expect((await attempt('rm chatty.1')).stderr).toMatch(/running/);
  await skein('stop chatty.1');
  await fillUp();
  await skein('rm chatty.1');
  expect(freeBytes()).toBeGreaterThan(50 * MIB);
});

test('the manager returns and replaces the task. Its volume and other tasks are untouched', async () => {
  await expect.poll(() => skein('exec chatty.1 cat /data/table'), BACK).toBe('rows');
  expect((await cluster.whole('calm', 1))[0]?.ID).toBe(bystander);
  await skein('service logs chatty');
});

test('prune removes a task that was killed, and none that runs', async () => {
  const id = await skein('ps --quiet --filter name=chatty');
  await skein(`kill ${id}`);
  expect(await skein('system prune --force')).toContain(id);
  expect(await skein('ps --all')).not.toContain(id);
  expect(await skein('ps')).toContain(bystander);
  await expect.poll(() => skein('service ps --no-trunc chatty')).toContain('non-zero exit (137)');
});
