import { expect, it } from 'vitest';
import type { Endpoint, ServiceSpec } from '../../../shared/model/service.ts';
import { service, serviceSpec, taskSpec } from '../../../test/support/objects.ts';
import { newTask } from './new_task.ts';

const EMPTY: Endpoint = { spec: { mode: 'vip', ports: [] }, ports: [], virtualIps: [] };
const ports = [{ name: '', protocol: 'tcp', target: 80, published: 80, mode: 'host' }] as const;

function taskOf(spec: Partial<ServiceSpec>, endpoint: Endpoint | undefined) {
  const web = service({ id: 'web', spec: serviceSpec(spec), ...(endpoint && { endpoint }) });
  return newTask(web, undefined, { id: 't', slot: 1, nodeId: '', desiredState: 'running', now: 0 });
}

it('a task without networks and ports begins as pending', () => {
  expect(taskOf({}, EMPTY)).toMatchObject({ status: { state: 'pending' }, endpoint: EMPTY });
});

it.each<[string, Partial<ServiceSpec>, Endpoint | undefined]>([
  ['is new', {}, undefined],
  [
    'has a network',
    { task: taskSpec({ networks: [{ target: 'host', aliases: [], driverOptions: {} }] }) },
    EMPTY,
  ],
  ['has just got a port', { endpoint: { mode: 'vip', ports } }, EMPTY],
  ['has just got another mode', { endpoint: { mode: 'dnsrr', ports: [] } }, EMPTY],
  ['has just lost its port', {}, { ...EMPTY, ports }],
  ['has just lost its network', {}, { ...EMPTY, virtualIps: [{ networkId: 'n', address: '10.0.0.2/24' }] }],
])('a task waits for the allocator if its service %s', (_what, spec, endpoint) => {
  const made = taskOf(spec, endpoint);
  expect([made.status.state, made.endpoint]).toEqual(['new', undefined]);
});
