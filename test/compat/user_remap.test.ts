// A daemon with --userns-remap: containers are unprivileged on the host, and notice nothing of it.
import { readdir, stat } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { init, useCluster, WEB_IMAGE } from '../cluster/support/cluster.ts';
import { run } from '../cluster/support/command.ts';
import { useDocker } from '../cluster/support/docker.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, lab, runDirectoryOf, socketOf } from '../cluster/support/lab.ts';

const FIRST = 1_000_000;
const cluster = useCluster({ managers: 1, swarm: false, flags: `--userns-remap ${FIRST}+65536` });
const docker = useDocker('h1');

async function userOnHost(container: string): Promise<number> {
  return (await stat(`/proc/${await docker(`inspect -f {{.State.Pid}} ${container}`)}`)).uid;
}

test("root of a container owns its files and its network, but not the host's", async () => {
  await docker(`run -d --name web -p 8080:80 -v data:/data -v /etc:/host:ro --ipc shareable ${WEB_IMAGE}`);
  expect(await userOnHost('web')).toBe(FIRST);
  await docker('exec -i web sh -e', 'touch /own /data/own /etc/hosts; chown 7:8 /own /data/own; rm /bin/vi');
  expect(await docker('exec web stat -c %u /bin/sh /data /host')).toBe('0\n0\n65534');
  await eventually('port 80 answers', 5_000, () =>
    lab.exec('client', ['curl', '-fsS', `http://${addressOf('h1')}:8080/`]),
  );
  const joined = '--network container:web --pid container:web --ipc container:web';
  expect(await docker(`run --rm ${joined} ${WEB_IMAGE} pidof busybox`)).toMatch(/\b1\b/);
});

test('copies and images have the owners that the container sees', async () => {
  const api = `curl -fsS --unix-socket ${socketOf('h1')} http://host/containers/web`;
  const put = `${api}/archive?path=/data -T - -H content-type:application/x-tar`;
  await run('bash', ['-c', `${api}/archive?path=/own | ${put}`]);
  expect(await docker('exec web stat -c %u:%g /data/own')).toBe('7:8');
  expect((await run('bash', ['-c', `${api}/export | tar -tv --numeric-owner own`])).stdout).toContain(
    ' 7/8 ',
  );
  await docker('commit web changed');
  expect(await docker('run --rm changed stat -c %u:%g /own /bin')).toBe('7:8\n0:0');
});

test("what needs the host's root takes --userns host", async () => {
  await expect(docker(`create --network host ${WEB_IMAGE}`)).rejects.toThrow('--userns host');
  expect(await docker(`run --rm --userns host -v data:/data ${WEB_IMAGE} stat -c %u /data/own /proc`)).toBe(
    '7\n0',
  );
});

test.each([
  ['runc', 'state.json'],
  ['crun', 'status'],
])('a container that asks for %s gets it', async (runtime, ownFile) => {
  const id = await docker(`run -d --runtime ${runtime} ${WEB_IMAGE}`);
  expect(await readdir(`${runDirectoryOf('h1')}/oci/${id}`)).toContain(ownFile);
  expect(await docker(`exec ${id} cat /proc/self/uid_map`)).toContain(String(FIRST));
  await docker(`update --pids-limit 50 ${id}`);
  await docker(`rm -f ${id}`);
  expect(await readdir(`${runDirectoryOf('h1')}/oci`)).not.toContain(id);
});

test('a task reads its secret', async () => {
  await init('h1');
  await docker('secret create word -', 'sesame');
  const secret = '--secret source=word,uid=7,mode=0400';
  await docker(
    `service create -d --no-resolve-image --stop-grace-period 10ms --name task ${secret} ${WEB_IMAGE}`,
  );
  await cluster.whole('task', 1);
  expect(await userOnHost('task.1')).toBe(FIRST);
  expect(await docker('exec -u 7 task.1 cat /run/secrets/word')).toBe('sesame');
  await cluster.remove('task');
});

test('a container keeps its files when the flag goes', async () => {
  await lab.stop('h1', { hard: true });
  await lab.start('h1');
  await docker('restart -t 0 web');
  expect(await userOnHost('web')).toBe(0);
  expect(await docker('exec web stat -c %u:%g /own /data/own')).toBe('7:8\n7:8');
  expect(await readdir(`${runDirectoryOf('h1')}/remapped`)).toEqual([]);
});
