import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { EndpointState, NetworkView, ViewEndpoint, ViewNode, ViewService } from './view.ts';
import { revisedView, reviseView } from './view_revision.ts';

const node = (nodeId: string, overlayIndex: number): ViewNode => ({
  nodeId,
  overlayIndex,
  vtepAddress: `192.0.2.${overlayIndex}`,
});

const endpoint = (taskId: string, state: EndpointState): ViewEndpoint => ({
  taskId,
  state,
  taskName: taskId,
  slot: 1,
  nodeId: 'n1',
  addresses: ['10.0.1.3'],
  aliases: [],
});

const service = (serviceId: string, name: string, endpoints: readonly ViewEndpoint[]): ViewService => ({
  serviceId,
  name,
  mode: 'vip',
  virtualIps: [],
  aliases: [],
  ports: [],
  endpoints,
});

const view = (
  version: number,
  nodes: readonly ViewNode[],
  services: readonly ViewService[],
): NetworkView => ({
  networkId: 'net',
  version,
  name: 'net',
  vni: 4097,
  subnets: [],
  driverOptions: {},
  internal: false,
  ingress: false,
  nodes,
  services,
});

/** Some of few ids, so that two lists have many in common; in order, as views have them. */
const some = <T>(ids: readonly string[], one: (id: string) => fc.Arbitrary<T>): fc.Arbitrary<T[]> =>
  fc.subarray([...ids]).chain((chosen) => fc.tuple(...chosen.map(one)));

const anyView = (version: number): fc.Arbitrary<NetworkView> => {
  const nodes = some(['n1', 'n2', 'n3'], (id) => fc.nat(1).map((index) => node(id, index)));
  const endpoints = (owner: string) =>
    some([`${owner}-1`, `${owner}-2`], (id) =>
      fc.constantFrom('starting', 'serving', 'draining').map((state) => endpoint(id, state)),
    );
  const services = some(['s1', 's2', 's3'], (id) =>
    fc.tuple(fc.constantFrom('web', 'db'), endpoints(id)).map(([name, its]) => service(id, name, its)),
  );
  return fc.tuple(nodes, services).map(([ofNodes, ofServices]) => view(version, ofNodes, ofServices));
};

it('a revision turns one version into exactly the other', async () => {
  await fc.assert(
    fc.property(anyView(1), anyView(2), (before, after) => {
      expect(revisedView(before, reviseView(before, after))).toEqual(after);
    }),
    { seed: 1 },
  );
});

it('a revision has only the endpoint that changed', () => {
  const others = [endpoint('t2', 'serving'), endpoint('t3', 'serving')];
  const nodes = [node('n1', 1), node('n2', 2)];
  const db = service('s1', 'db', [endpoint('t9', 'serving')]);
  const before = view(1, nodes, [db, service('s2', 'web', [endpoint('t1', 'serving'), ...others])]);
  const after = view(2, nodes, [db, service('s2', 'web', [endpoint('t1', 'draining'), ...others])]);
  expect(reviseView(before, after)).toEqual({
    base: 1,
    view: view(2, [], [service('s2', 'web', [endpoint('t1', 'draining')])]),
    goneNodes: [],
    goneServices: [],
    goneEndpoints: [],
  });
});

it('a revision does not apply to another version', () => {
  const [one, two, three] = [1, 2, 3].map((version) => view(version, [], []));
  expect(one && two && three && revisedView(three, reviseView(one, two))).toBeUndefined();
});
