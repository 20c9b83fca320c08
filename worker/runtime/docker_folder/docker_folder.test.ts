// What monitoring tools find of real containers. Needs root.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { taskContainerId } from '../../../shared/ids.ts';
import { DockerPaths } from '../host/docker_paths.ts';
import { canRunContainers } from '../test/able.ts';
import { BusyboxHost } from '../test/busybox.ts';
import { JsonLogFile } from './json_log_file.ts';

const TASK = 't'.repeat(25);
const ID = taskContainerId(TASK);

describe.runIf(canRunContainers)("Docker's folder", () => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(() => host.dispose());

  function start() {
    const { root, execRoot, directory } = host;
    return host.runtime('auto', {
      dockerPaths: new DockerPaths({ socket: '', root, execRoot, host: directory }),
    });
  }
  const namesIn = (path: string) => readdirSync(join(host.root, 'docker', path));

  it('a task has the cgroup and the mount-id that cAdvisor looks for, until it is removed', async () => {
    const runtime = await start();
    await runtime.create(host.container(TASK, 'sleep 100'));
    const seen = runtime.living
      .whileStarting(TASK, () => runtime.get(TASK)?.phase === 'running')
      .then(() => runtime.get(TASK)?.phase);
    const { pid } = await runtime.startContainer(TASK);
    expect(await seen).toBe('running');
    expect(readFileSync(`/proc/${pid}/cgroup`, 'utf8')).toContain(`/${ID}`);
    const layer = readFileSync(join(host.root, 'image/overlay2/layerdb/mounts', ID, 'mount-id'), 'utf8');
    expect(existsSync(join(host.root, 'overlay2', layer, 'diff'))).toBe(true);
    await runtime.remove(TASK);
    expect([namesIn(`overlay2/${layer}`), namesIn('image/overlay2/layerdb/mounts')]).toEqual([
      ['diff', 'mount-id'],
      [],
    ]);
  });

  it('a shipper reads earlier lines as JSON, and the copies end with the next start without it', async () => {
    const runtime = await start();
    await runtime.create(host.container(TASK, `echo 'a "b"' >&2`, { logDetails: 'tier=front+end' }));
    await runtime.startContainer(TASK);
    await runtime.wait(TASK);
    expect(namesIn('')).not.toContain('containers');
    const mounts = [
      {
        source: '/var/lib/docker/containers',
        target: '/c',
        readOnly: true,
        propagation: 'rprivate',
        recursive: true,
      },
    ] as const;
    const script = `until grep -s log /c/${ID}/${ID}-json.log; do sleep 0.02; done`;
    const { text } = await host.run(runtime, host.container('5'.repeat(64), script, { mounts }));
    expect(text).toMatch(
      /^{"log":"a \\"b\\"\\n","stream":"stderr","attrs":{"tier":"front end"},"time":"[\dT:-]{19}\.\d{9}Z"}\n$/,
    );
    await runtime.stop();
    expect(namesIn('containers')).toEqual([ID]);
    writeFileSync(join(host.root, 'docker/containers/shipper.pos'), '');
    await start();
    expect(namesIn('containers')).toEqual(['shipper.pos']);
  });

  it('is left alone if a dockerd keeps its data there', async () => {
    mkdirSync(join(host.root, 'docker/containers', ID), { recursive: true });
    writeFileSync(join(host.root, 'docker/engine-id'), '');
    await host.run(await start(), host.container(TASK, 'echo a'));
    expect([namesIn(''), namesIn('containers')]).toEqual([['containers', 'engine-id'], [ID]]);
  });

  it('keeps two files of a log', async () => {
    const file = new JsonLogFile({ path: join(host.root, 'docker/a.log'), maxBytes: 1, details: '' });
    for (const text of ['1', '2', '3']) {
      await file.send([{ timestamp: 0, nanos: 0, stream: 'stdout', data: Buffer.from(text) }]);
    }
    await file.close();
    expect(
      namesIn('').map((name) => JSON.parse(readFileSync(join(host.root, 'docker', name), 'utf8')).log),
    ).toEqual(['3\n', '2\n']);
  });
});
