// Stack files as people write them run on skeind's default settings, with images by their public names. Only Docker Hub
// itself is simulated, by a mirror.
import { afterAll, beforeAll, it } from 'vitest';
import { anyImageMirror, AnyImageRegistry } from '../cluster/support/any_image.ts';
import { useCluster } from '../cluster/support/cluster.ts';
import { run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { projectRoot, socketOf, taskNamespaceOf } from '../cluster/support/lab.ts';
import { Docker, dockerClients } from '../support/api/docker_client.ts';

const STACKS = ['shop', 'tools'];

const cluster = useCluster({ managers: 1, workers: 2, flags: `--registry-mirror ${anyImageMirror}` });
const registry = new AnyImageRegistry();
const docker = new Docker(dockerClients()[0] ?? { path: 'docker', version: 'none' }, socketOf('h1'));
beforeAll(() => registry.start());
afterAll(async () => {
  docker.close();
  await registry.stop();
});

it('every service of a stack reaches its replicas', async () => {
  for (const stack of STACKS) {
    await docker.ok(['stack', 'deploy', '-c', `${projectRoot}test/compat/stacks/${stack}.yml`, stack]);
  }
  await eventually('all replicas run', 60_000, async () => {
    for (const stack of STACKS) {
      const rows = await docker.ok(['stack', 'services', stack, '--format', '{{.Name}} {{.Replicas}}']);
      for (const row of rows.split('\n')) {
        const [, name, running, wanted] = /^(\S+) (\d+)\/(\d+)/.exec(row) ?? [];
        if (name === undefined || running !== wanted) {
          const why = await docker.ok([
            'service',
            'ps',
            name ?? '',
            '--no-trunc',
            '--format',
            '{{.CurrentState}} {{.Error}}',
          ]);
          throw new Error(`${row}\n${why}`);
        }
      }
    }
    return true;
  });
});

it('replicas find each other by host name, without a virtual address', async () => {
  const [task] = await cluster.running('tools_broker');
  if (task === undefined) {
    throw new Error('no broker runs');
  }
  const namespace = taskNamespaceOf(await cluster.hostOf(task), task.ID);
  for (const name of ['broker-1', 'broker-2', 'broker-3']) {
    // busybox ends with an error when the name has no address.
    await run('nsenter', [`--net=${namespace}`, 'busybox', 'nslookup', name, '127.0.0.11']);
  }
});
