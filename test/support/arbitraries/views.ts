// fast-check arbitraries for the endpoint views that nodes get.
import * as fc from 'fast-check';
import type {
  NetworkView,
  ViewEncryption,
  ViewEndpoint,
  ViewNode,
  ViewService,
} from '../../../shared/model/networks/view.ts';
import { networkKeys, subnet, vni } from './objects.ts';
import { port } from './containers.ts';
import { count, id, labels, list, record, text, texts } from './values.ts';
import type { Arbitrary } from './values.ts';

const viewEndpoint: Arbitrary<ViewEndpoint> = record<ViewEndpoint>(
  {
    taskId: id,
    taskName: text,
    slot: count,
    nodeId: id,
    addresses: texts,
    state: fc.constantFrom('starting', 'serving', 'draining'),
    aliases: texts,
    ports: fc.array(port, { minLength: 1, maxLength: 2 }),
  },
  ['ports'],
);

const viewService: Arbitrary<ViewService> = record<ViewService>({
  serviceId: id,
  name: text,
  mode: fc.constantFrom('vip', 'dnsrr'),
  virtualIps: texts,
  aliases: texts,
  ports: list(port),
  endpoints: list(viewEndpoint),
});

export const networkView: Arbitrary<NetworkView> = record<NetworkView>(
  {
    networkId: id,
    version: count,
    name: text,
    vni,
    subnets: list(subnet),
    internal: fc.boolean(),
    ingress: fc.boolean(),
    driverOptions: labels,
    nodes: list(
      record<ViewNode>({ nodeId: id, overlayIndex: fc.nat(65279), vtepAddress: text, incarnation: id }, [
        'incarnation',
      ]),
    ),
    services: list(viewService),
    encryption: record<ViewEncryption>({ keys: networkKeys, sending: count }),
  },
  ['encryption'],
);
