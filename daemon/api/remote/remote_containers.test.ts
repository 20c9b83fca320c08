// A container of another node is found by the beginning of its id, whichever release leads.
import { expect, it } from 'vitest';
import { SkeinError } from '../../../shared/errors.ts';
import { taskContainerId } from '../../../shared/ids.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { task } from '../../../test/support/objects.ts';
import { type RemoteBackend, RemoteContainers } from './remote_containers.ts';

it.each([
  ['this release sends only that task', true, 1],
  ['an earlier release sends all running tasks', false, 2],
])('a leader of %s', async (_, knowsFilter, sent) => {
  const { api, context } = await harness((tx) => {
    tx.create('task', task({ id: 't1', nodeId: 'n2' }));
    tx.create('task', task({ id: 't2', nodeId: 'n3' }));
  });
  const lengths: number[] = [];
  const listTasks: ControlService['listTasks'] = async (request) => {
    if ('container' in request.filters && !knowsFilter) {
      throw new SkeinError('invalid', 'bad-spec', "invalid filter 'container'");
    }
    const tasks = await api.listTasks(request, context);
    lengths.push(tasks.length);
    return tasks;
  };
  const remote = new RemoteContainers({
    node: { status: () => ({ controlAvailable: true, nodeId: 'n1' }), control: () => ({ listTasks }) },
    containers: {
      get: () => {
        throw new SkeinError('not-found', 'no-such-container', 'No such container');
      },
    },
    taskContainers: { find: () => undefined },
  } as unknown as RemoteBackend);
  expect(await remote.nodeOf(taskContainerId('t2').slice(0, 12), context)).toBe('n3');
  expect(lengths).toEqual([sent]);
});
