// Codec of endpoint views: what a node is told of a network it takes part in.
import { createHash } from 'node:crypto';
import { type Sliced, visited } from '../async/slices.ts';
import type { EndpointState, NetworkView, ViewEndpoint, ViewNode, ViewService } from '../model/view.ts';
import { decodePort, encodePort, endpointMode } from './endpoint.ts';
import { type FieldWriter, written, writtenInSlices } from './field_writer.ts';
import { enumCodec, integer, nonEmpty } from './fields.ts';
import type { EndpointState__Output } from './generated/skein/v1/EndpointState.ts';
import type { NetworkView__Output } from './generated/skein/v1/NetworkView.ts';
import type { ViewEndpoint__Output } from './generated/skein/v1/ViewEndpoint.ts';
import type { ViewNode__Output } from './generated/skein/v1/ViewNode.ts';
import type { ViewService__Output } from './generated/skein/v1/ViewService.ts';
import { messages } from './messages.ts';
import { decodeSubnet, encodeSubnet } from './network.ts';
import { decodeViewEncryption, encodeViewEncryption } from './network_keys.ts';
import type { Encoded } from './schema.ts';

// Numbers of objects.proto. A new field of endpoints does not compile until it is listed here.
const VIEW = { networkId: 1, version: 2, services: 10 };
const SERVICE = { endpoints: 7 };
const ENDPOINT: Record<Exclude<keyof ViewEndpoint, 'ports'>, number> = {
  taskId: 1,
  taskName: 2,
  slot: 3,
  nodeId: 4,
  addresses: 5,
  state: 6,
  aliases: 7,
};
const STATE_NUMBERS: Record<EndpointState, number> = { starting: 1, serving: 2, draining: 3 };
/** Hashing this much takes under a millisecond. */
const HASHED_AT_ONCE_BYTES = 256 * 1024;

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
    ports: service.ports.map(encodePort),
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
    ports: wire.ports.map(decodePort),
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
const endpointCodec = messages.message('ViewEndpoint');
const known = new WeakMap<NetworkView, Buffer>();
const digests = new WeakMap<NetworkView, string>();

/** Encodes a view once, although many nodes get it. */
export function* networkViewToBytes(view: NetworkView): Sliced<Buffer> {
  const bytes = known.get(view) ?? (yield* writtenInSlices((writer) => writeView(writer, view)));
  known.set(view, bytes);
  return bytes;
}

/** The same for two views of a network that differ only in their versions. */
export function* networkViewDigest(view: NetworkView): Sliced<string> {
  const digest = digests.get(view) ?? (yield* hashContent(view));
  digests.set(view, digest);
  return digest;
}

/** Hashes the bytes after the id and the version. A second encoding without them would take too long for a large view. */
function* hashContent(view: NetworkView): Sliced<string> {
  const head = written((writer) => {
    writer.text(VIEW.networkId, view.networkId);
    writer.unsigned(VIEW.version, view.version);
  });
  const bytes = yield* networkViewToBytes(view);
  const hash = createHash('sha256');
  for (let at = head.length; at < bytes.length; at += HASHED_AT_ONCE_BYTES) {
    hash.update(bytes.subarray(at, at + HASHED_AT_ONCE_BYTES));
    yield;
  }
  return hash.digest('hex');
}

/** Endpoints are written by hand, because a view may have thousands. */
function* writeView(writer: FieldWriter, view: NetworkView): Sliced<void> {
  writer.fields(codec.encode(encodeView(view)));
  for (const service of view.services) {
    const start = writer.open(VIEW.services);
    writer.fields(serviceCodec.encode(encodeService(service)));
    yield* visited(service.endpoints, (endpoint) => writeEndpoint(writer, endpoint));
    writer.close(start);
    yield;
  }
}

function writeEndpoint(writer: FieldWriter, endpoint: ViewEndpoint): void {
  if (endpoint.ports !== undefined) {
    writer.message(SERVICE.endpoints, endpointCodec.encode(encodeEndpoint(endpoint)));
    return;
  }
  const start = writer.open(SERVICE.endpoints);
  writer.text(ENDPOINT.taskId, endpoint.taskId);
  writer.text(ENDPOINT.taskName, endpoint.taskName);
  writer.integer(ENDPOINT.slot, endpoint.slot);
  writer.text(ENDPOINT.nodeId, endpoint.nodeId);
  for (const address of endpoint.addresses) {
    writer.text(ENDPOINT.addresses, address);
  }
  writer.integer(ENDPOINT.state, STATE_NUMBERS[endpoint.state]);
  for (const alias of endpoint.aliases) {
    writer.text(ENDPOINT.aliases, alias);
  }
  writer.close(start);
}

/** Throws `malformed-message`. */
export function networkViewFromBytes(bytes: Uint8Array): NetworkView {
  return decodeView(codec.decode(bytes));
}
