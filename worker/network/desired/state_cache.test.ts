// The desired state computed from the last one equals one computed from nothing, and each step names everything that
// differs.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { atOnce } from '../../../shared/async/slices.ts';
import { type TestTask, serviceOf, viewOf } from '../test/views.ts';
import { type KernelObject, appliedTo, describeObject } from './kernel_state.ts';
import type { DesiredNetwork, LocalAttachment, NetworkInput } from './network_state.ts';
import { NetworkStateCache, changesOf } from './state_cache.ts';

/** Computed from nothing. */
const desiredOf = (from: NetworkInput): DesiredNetwork => atOnce(new NetworkStateCache().next(from)).desired;

const hosts = [1, 2, 3].map((index) => ({ name: `h${index}`, index, address: `192.0.2.${index}` }));

/** Two nodes have swapped their indexes. */
const moved = hosts.map((host) => ({ ...host, index: [1, 3, 2][host.index - 1] ?? 0 }));
/** Enough for the mesh's shortcuts. */
const crowd = Array.from({ length: 70 }, (_, at) => ({
  name: `h${at + 1}`,
  index: at + 1,
  address: `192.0.2.${at + 1}`,
}));

function input(view: NetworkView, locals: readonly LocalAttachment[]): NetworkInput {
  return {
    view,
    identity: { nodeId: 'h1', overlayIndex: 1, vtepAddress: '192.0.2.1', dataPathPort: 4789 },
    locals,
    transfer: { host: '198.18.0.0', inside: '198.18.0.1' },
    mtu: 1450,
    uplinkMtu: 1500,
    connectionsPerTask: 65_536,
  };
}

const local = (number: number): LocalAttachment => ({
  taskId: `local${number}`,
  address: `10.5.0.${100 + number}`,
  hostPorts: [],
  otherSubnets: [],
});
/** The same object each time, as the node's own tasks are. */
const locals = [0, 1, 2, 3].map(local);

const portOf = (published: number, target: number): PortConfig => ({
  name: '',
  protocol: 'tcp',
  mode: 'ingress',
  published,
  target,
});
const task: fc.Arbitrary<TestTask> = fc.record({
  id: fc.constantFrom('a', 'b', 'c', 'd'),
  host: fc.integer({ min: 1, max: 3 }),
  // Few, so that addresses move from one service to another, and to this node's tasks.
  address: fc.integer({ min: 98, max: 104 }).map((last) => `10.5.0.${last}`),
  state: fc.constantFrom('starting' as const, 'serving' as const, 'draining' as const),
  // Of the first service.
  ports: fc.constantFrom([portOf(8000, 80)], [portOf(8000, 81)], [portOf(8001, 81)]),
});
const turn = fc.record({
  hosts: fc.constantFrom(hosts, hosts.slice(0, 2), moved, crowd, crowd.slice(0, -5)),
  ingress: fc.boolean(),
  services: fc.array(fc.array(task, { maxLength: 3 }), { maxLength: 4 }),
  locals: fc.subarray(locals),
});

function lines(state: ReadonlyMap<string, KernelObject>): string[] {
  return Array.from(state.values(), describeObject).sort();
}

describe('step by step', () => {
  it('equals a state computed from nothing, and names what changes', async () => {
    await fc.assert(
      fc.property(fc.array(turn, { minLength: 1, maxLength: 8 }), (turns) => {
        const memory = new NetworkStateCache();
        let kernel = new Map<string, KernelObject>();
        let balanced = new Set<string>();
        turns.forEach((one, number) => {
          const services = one.services.map((tasks, index) =>
            serviceOf(`s${index}`, `10.5.0.${2 + index}`, tasks, {
              ports: [portOf(8000 + index, 80)],
            }),
          );
          const view = viewOf(one.hosts, 'net1', '10.5.0.0/24', services, { ingress: one.ingress });
          const wanted = desiredOf(input(view, one.locals));
          const step = atOnce(memory.next(input(view, one.locals)));
          expect(lines(step.desired.state)).toEqual(lines(wanted.state));
          expect(step.desired.balance).toEqual(wanted.balance);
          kernel = appliedTo(kernel, atOnce(changesOf(kernel, step, number > 0)));
          expect(lines(kernel)).toEqual(lines(wanted.state));
          const now = new Set(
            [...wanted.balance.vips, ...wanted.balance.ports].flatMap(({ backends }) =>
              backends.map(({ address }) => address),
            ),
          );
          for (const address of balanced) {
            expect(step.gone.includes(address), address).toBe(!now.has(address) && balanced.has(address));
          }
          balanced = now;
        });
      }),
      { seed: 1, numRuns: 150 },
    );
  });

  it('reuses what did not change', () => {
    const memory = new NetworkStateCache();
    const of = (last: number): NetworkView =>
      viewOf(hosts, 'net1', '10.5.0.0/24', [
        serviceOf('one', '10.5.0.2', [{ id: 'a', host: 2, address: '10.5.0.11' }]),
        serviceOf('two', '10.5.0.3', [{ id: 'b', host: 3, address: `10.5.0.${last}` }]),
      ]);
    const [before] = atOnce(memory.next(input(of(20), []))).desired.balance.vips;
    const step = atOnce(memory.next(input(of(21), [])));
    expect(step.desired.balance.vips[0]).toBe(before);
    expect([...(step.touched ?? [])]).toEqual([
      'address 10.5.0.3/32 lo',
      'route 10.5.0.20/32 table 254',
      'route 10.5.0.21/32 table 254',
    ]);
    expect(step.gone).toEqual(['10.5.0.20']);
  });
});
