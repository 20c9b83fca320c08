// A package replaces the real HAProxy, or one of its libraries, while it runs.
import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, readlinkSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ALL_PROGRAMS, canRun, echo, manyRoutes, Rig, route } from './rig.ts';

const [OWN = '', NEWER = ''] = ALL_PROGRAMS;
const test = it.runIf(canRun(OWN));

/** As dpkg does it. */
function install(path: string, write: (unfinished: string) => void): void {
  write(`${path}.new`);
  renameSync(`${path}.new`, path);
}

function installScript(path: string, script: string): void {
  install(path, (unfinished) => writeFileSync(unfinished, `#!/bin/sh\n${script}\n`, { mode: 0o755 }));
}

async function serving(program: string) {
  const rig = new Rig(program);
  const routes = [route('a.test', 'web', rig.replica('web'))];
  await rig.apply(routes);
  return { rig, routes, socket: await rig.websocket('a.test'), worker: await rig.workerPid() };
}

test('a broken update is reported and not taken, and a good one cuts no connection', async () => {
  const path = join(new Rig(OWN).root, 'haproxy');
  copyFileSync(OWN, path);
  const { rig, routes, socket, worker } = await serving(path);
  installScript(path, 'echo "[ALERT] (1) : unknown keyword" >&2; exit 1');
  await expect
    .poll(() => rig.driver.status())
    .toMatchObject({
      problem: expect.stringMatching(/without its update.*unknown keyword/),
      servesRest: true,
    });
  await expect(rig.apply([...routes, ...manyRoutes('more')])).rejects.toThrow('unknown keyword');
  await rig.apply(routes);
  expect([await rig.workerPid(), await rig.who('a.test')]).toEqual([worker, 'web']);

  install(path, (unfinished) => copyFileSync(OWN, unfinished));
  await expect.poll(() => rig.driver.status()).toEqual({ state: 'serving' });
  expect(readlinkSync(`/proc/${await rig.workerPid()}/exe`)).toBe(path);
  expect([await rig.who('a.test'), await echo(socket)]).toEqual(['web', 'web']);
});

test('a new library is loaded', async () => {
  const { root } = new Rig(OWN);
  const system = /libssl\S* => (\S+)/.exec(execFileSync('ldd', [OWN], { encoding: 'utf8' }))?.[1] ?? '';
  const library = join(root, system.split('/').at(-1) ?? '');
  copyFileSync(system, library);
  installScript(join(root, 'haproxy'), `LD_LIBRARY_PATH='${root}' exec ${OWN} "$@"`);
  const { rig, socket, worker } = await serving(join(root, 'haproxy'));
  install(library, (unfinished) => copyFileSync(system, unfinished));
  await expect.poll(() => rig.workerPid()).not.toBe(worker);
  expect(readFileSync(`/proc/${await rig.workerPid()}/maps`, 'utf8')).toContain(`${library}\n`);
  expect([await rig.who('a.test'), await echo(socket)]).toEqual(['web', 'web']);
});

it.runIf(canRun(OWN) && canRun(NEWER))('the next major version takes over too', async () => {
  const path = join(new Rig(OWN).root, 'haproxy');
  copyFileSync(OWN, path);
  const { rig, socket } = await serving(path);
  installScript(path, `exec ${NEWER} "$@"`);
  await expect.poll(() => rig.socket.ask('show info')).toContain('Version: 3.');
  await expect.poll(() => rig.driver.status()).toEqual({ state: 'serving' });
  expect([await rig.who('a.test'), await echo(socket)]).toEqual(['web', 'web']);
});
