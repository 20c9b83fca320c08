// A task, a view and a node for tests, which can set every field.
import type { NodeDescription } from '../../../shared/model/node.ts';
import type { ContainerTask } from '../../../shared/model/task.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { EMPTY_SPEC } from '../../runtime/test/busybox.ts';

export function sampleTask(id: string, change: Partial<ContainerTask> = {}): ContainerTask {
  return {
    id,
    work: 'container',
    meta: { version: 1, createdAt: 1, updatedAt: 1 },
    name: `web.1.${id}`,
    labels: {},
    serviceId: 'service00000000000000000a'.padEnd(25, '0'),
    serviceName: 'web',
    slot: 1,
    nodeId: 'node0000000000000000000001',
    spec: { container: EMPTY_SPEC, networks: [], forceUpdate: 0 },
    specVersion: 1,
    desiredState: 'running',
    status: { state: 'assigned', timestamp: 1, message: '', error: '', ports: [] },
    networks: [],
    ...change,
  };
}

export function sampleView(networkId: string): NetworkView {
  return {
    networkId,
    version: 1,
    name: networkId,
    vni: 4096,
    subnets: [{ subnet: '10.0.1.0/24', gateway: '10.0.1.1' }],
    internal: false,
    ingress: false,
    driverOptions: {},
    nodes: [],
    services: [],
  };
}

/** A command for `sh`. */
export function shellTask(id: string, script: string, change: Partial<ContainerTask> = {}): ContainerTask {
  const task = sampleTask(id, change);
  const container = { ...task.spec.container, command: ['/bin/sh', '-c', script] };
  return { ...task, spec: { ...task.spec, container: { ...container, stopGracePeriodMs: 200 } } };
}

export const SAMPLE_DESCRIPTION: NodeDescription = {
  hostname: 'h1',
  platform: { architecture: 'x86_64', os: 'linux' },
  resources: { nanoCpus: 2e9, memoryBytes: 1e9, generic: [] },
  engine: { version: 'test', labels: {}, plugins: [] },
  trustRootPem: '',
  networks: [],
};

/** A task id made from a number. */
export function taskId(number: number): string {
  return `task${number}`.padEnd(25, '0');
}
