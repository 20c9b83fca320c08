// Codec of endpoint views: what a node is told of a network it takes part in.
import { createHash } from 'node:crypto';
import { isBound } from '../../api/port_address.ts';
import { memo } from '../../memo.ts';
import type {
  EndpointState,
  NetworkView,
  ViewEndpoint,
  ViewNode,
  ViewService,
} from '../../model/networks/view.ts';
import { decodePort, encodePort, endpointMode } from '../objects/endpoint.ts';
import { enumCodec, integer, nonEmpty } from '../fields.ts';
import { framed } from '../framing.ts';
import { MESSAGES } from '../generated/descriptor.ts';
import type { EndpointState__Output } from '../generated/skein/v1/EndpointState.ts';
import type { NetworkView__Output } from '../generated/skein/v1/NetworkView.ts';
import type { ViewEndpoint__Output } from '../generated/skein/v1/ViewEndpoint.ts';
import type { ViewNode__Output } from '../generated/skein/v1/ViewNode.ts';
import type { ViewService__Output } from '../generated/skein/v1/ViewService.ts';
import { keptBytes } from '../kept_bytes.ts';
import { messages } from '../messages.ts';
import { decodeSubnet, encodeSubnet } from '../objects/network.ts';
import { decodeViewEncryption, encodeViewEncryption } from '../objects/network_keys.ts';
import type { Encoded } from '../schema.ts';

const endpointState = enumCodec<EndpointState__Output, EndpointState>()({
  ENDPOINT_STATE_UNSPECIFIED: undefined,
  ENDPOINT_STATE_STARTING: 'starting',
  ENDPOINT_STATE_SERVING: 'serving',
  ENDPOINT_STATE_DRAINING: 'draining',
});

function encodeNode(node: ViewNode): Encoded<ViewNode__Output> {
  return {
    nodeId: node.nodeId,
    overlayIndex: node.overlayIndex,
    vtepAddress: node.vtepAddress,
    incarnation: node.incarnation ?? '',
  };
}

function decodeNode(wire: ViewNode__Output): ViewNode {
  return {
    nodeId: nonEmpty(wire.nodeId, 'ViewNode.node_id'),
    overlayIndex: wire.overlayIndex,
    vtepAddress: wire.vtepAddress,
    ...(wire.incarnation === '' ? {} : { incarnation: wire.incarnation }),
  };
}

function encodeEndpoint(endpoint: ViewEndpoint): Encoded<ViewEndpoint__Output> {
  return {
    taskId: endpoint.taskId,
    taskName: endpoint.taskName,
    slot: endpoint.slot,
    nodeId: endpoint.nodeId,
    addresses: endpoint.addresses,
    state: endpointState.encode(endpoint.state),
    aliases: endpoint.aliases,
    ports: (endpoint.ports ?? []).map(encodePort),
  };
}

function decodeEndpoint(wire: ViewEndpoint__Output): ViewEndpoint {
  return {
    taskId: nonEmpty(wire.taskId, 'ViewEndpoint.task_id'),
    taskName: wire.taskName,
    slot: integer(wire.slot, 'ViewEndpoint.slot'),
    nodeId: nonEmpty(wire.nodeId, 'ViewEndpoint.node_id'),
    addresses: wire.addresses,
    state: endpointState.decode(wire.state, 'ViewEndpoint.state'),
    aliases: wire.aliases,
    ...(wire.ports.length === 0 ? {} : { ports: wire.ports.map(decodePort) }),
  };
}

/** Without its endpoints. */
function encodeService(service: ViewService): Encoded<ViewService__Output> {
  return {
    serviceId: service.serviceId,
    name: service.name,
    mode: endpointMode.encode(service.mode),
    virtualIps: service.virtualIps,
    aliases: service.aliases,
    ports: service.ports.filter((port) => !isBound(port)).map(encodePort),
    boundPorts: service.ports.filter(isBound).map(encodePort),
    endpoints: [],
  };
}

function decodeService(wire: ViewService__Output): ViewService {
  return {
    serviceId: nonEmpty(wire.serviceId, 'ViewService.service_id'),
    name: wire.name,
    mode: endpointMode.decode(wire.mode, 'ViewService.mode'),
    virtualIps: wire.virtualIps,
    aliases: wire.aliases,
    ports: [...wire.ports, ...wire.boundPorts].map(decodePort),
    endpoints: wire.endpoints.map(decodeEndpoint),
  };
}

/** Without its services. */
function encodeView(view: NetworkView): Encoded<NetworkView__Output> {
  return {
    networkId: view.networkId,
    version: view.version,
    name: view.name,
    vni: view.vni,
    subnets: view.subnets.map(encodeSubnet),
    internal: view.internal,
    ingress: view.ingress,
    driverOptions: view.driverOptions,
    nodes: view.nodes.map(encodeNode),
    services: [],
    encryption: view.encryption && encodeViewEncryption(view.encryption),
  };
}

function decodeView(wire: NetworkView__Output): NetworkView {
  return {
    networkId: nonEmpty(wire.networkId, 'NetworkView.network_id'),
    version: integer(wire.version, 'NetworkView.version'),
    name: wire.name,
    vni: wire.vni,
    subnets: wire.subnets.map(decodeSubnet),
    internal: wire.internal,
    ingress: wire.ingress,
    driverOptions: wire.driverOptions,
    nodes: wire.nodes.map(decodeNode),
    services: wire.services.map(decodeService),
    ...(wire.encryption ? { encryption: decodeViewEncryption(wire.encryption) } : {}),
  };
}

const codec = messages.message('NetworkView');
const serviceCodec = messages.message('ViewService');

/** protobufjs holds an object for each field until its message is finished. Too many would reach V8's old heap. */
const ENDPOINTS_AT_ONCE = 100;

/** Versions of a view share the lists that have not changed. */
const endpointsBytes = memo((endpoints: readonly ViewEndpoint[]): Uint8Array => {
  const pieces: Buffer[] = [];
  for (let at = 0; at < endpoints.length; at += ENDPOINTS_AT_ONCE) {
    const some = endpoints.slice(at, at + ENDPOINTS_AT_ONCE);
    pieces.push(serviceCodec.encodeSome({ endpoints: some.map(encodeEndpoint) }));
  }
  return keptBytes(Buffer.concat(pieces));
});

function serviceBytes(service: ViewService): Buffer {
  return Buffer.concat([serviceCodec.encode(encodeService(service)), endpointsBytes(service.endpoints)]);
}

/**
 * Encodes a view once, although many nodes get it. The services come last, as in release 1.0.0, because nodes and managers
 * of different releases compare digests of these bytes.
 */
export const networkViewToBytes = memo(
  (view: NetworkView): Buffer =>
    Buffer.concat([
      codec.encode(encodeView(view)),
      framed(MESSAGES.NetworkView.fields.services, view.services.map(serviceBytes)),
    ]),
);

/** Hashes the bytes after the id and the version. So it is the same for two versions with the same content. */
export const networkViewDigest = memo((view: NetworkView): string => {
  const head = codec.encodeSome({ networkId: view.networkId, version: view.version });
  return createHash('sha256').update(networkViewToBytes(view).subarray(head.length)).digest('hex');
});

/** Throws `malformed-message`. */
export function networkViewFromBytes(bytes: Uint8Array): NetworkView {
  return decodeView(codec.decode(bytes));
}
