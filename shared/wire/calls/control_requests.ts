// Codecs of what operators ask of the managers.
import type { ControlService, Filters, ListRequest, Page, Reference } from '../../protocol/control.ts';
import { decodeAcmeKeys, encodeAcmeKeys } from '../objects/certificate.ts';
import { decodeClusterSpec, encodeClusterSpec } from '../objects/cluster.ts';
import { enumCodec, integer, required, decodeDuration, encodeDuration } from '../fields.ts';
import type { ListRequest__Output } from '../generated/skein/v1/ListRequest.ts';
import type { ServiceRollback__Output } from '../generated/skein/v1/ServiceRollback.ts';
import { messages } from '../messages.ts';
import { decodeNetworkSpec, encodeNetworkSpec } from '../objects/network.ts';
import { decodeNodeSpec, encodeNodeSpec } from '../objects/node.ts';
import type { Encoded } from '../schema.ts';
import { bytesCodec } from '../schema.ts';
import { decodeSecretSpec, encodeSecretSpec } from '../objects/secret.ts';
import { decodeServiceSpec, encodeServiceSpec } from '../objects/service.ts';

/** The request of one of the control service's functions. */
type RequestOf<Name extends keyof ControlService> = Parameters<ControlService[Name]>[0];

type WireFilters = Encoded<ListRequest__Output>['filters'];

function encodeFilters(filters: Filters): WireFilters {
  return Object.fromEntries(Object.entries(filters).map(([name, values]) => [name, { values }]));
}

function decodeFilters(wire: ListRequest__Output['filters']): Filters {
  return Object.fromEntries(Object.entries(wire).map(([name, { values }]) => [name, values]));
}

function encodePage({ after, limit }: Page) {
  return { after, limit };
}

function decodePage(wire: Page | null): Page {
  const { after, limit } = wire ?? {};
  return { ...(after !== undefined && { after }), ...(limit !== undefined && { limit }) };
}

export const listRequest = bytesCodec(
  messages.message('ListRequest'),
  (request: ListRequest & Page) => ({ filters: encodeFilters(request.filters), page: encodePage(request) }),
  (wire): ListRequest & Page => ({ filters: decodeFilters(wire.filters), ...decodePage(wire.page) }),
);

export const listTasksRequest = bytesCodec(
  messages.message('ListTasksRequest'),
  ({ filters, most = 0, ...page }: RequestOf<'listTasks'>) => ({
    filters: encodeFilters(filters),
    most,
    page: encodePage(page),
  }),
  ({ filters, most, page }): RequestOf<'listTasks'> => ({
    filters: decodeFilters(filters),
    ...(most > 0 && { most }),
    ...decodePage(page),
  }),
);

export const streamTasksRequest = bytesCodec(
  messages.message('StreamTasksRequest'),
  ({ filters, takesFamilies = false, ...page }: RequestOf<'streamTasks'>) => ({
    filters: encodeFilters(filters),
    page: encodePage(page),
    takesFamilies,
  }),
  ({ filters, page, takesFamilies }): RequestOf<'streamTasks'> => ({
    filters: decodeFilters(filters),
    ...decodePage(page),
    ...(takesFamilies && { takesFamilies }),
  }),
);

export const listServicesRequest = bytesCodec(
  messages.message('ListServicesRequest'),
  (request: RequestOf<'listServices'>) => ({
    filters: encodeFilters(request.filters),
    status: request.status,
    page: encodePage(request),
  }),
  (wire): RequestOf<'listServices'> => ({
    filters: decodeFilters(wire.filters),
    status: wire.status,
    ...decodePage(wire.page),
  }),
);

export const reference = bytesCodec(
  messages.message('Reference'),
  ({ ref }: Reference) => ({ ref }),
  ({ ref }): Reference => ({ ref }),
);

export const updateClusterRequest = bytesCodec(
  messages.message('UpdateClusterRequest'),
  (request: RequestOf<'updateCluster'>) => ({
    version: request.version,
    spec: encodeClusterSpec(request.spec),
    rotateWorkerToken: request.rotateWorkerToken,
    rotateManagerToken: request.rotateManagerToken,
    rotateUnlockKey: request.rotateUnlockKey,
    signingCa: request.signingCa,
    acmeKeys: request.acmeKeys && encodeAcmeKeys(request.acmeKeys),
  }),
  (wire): RequestOf<'updateCluster'> => ({
    version: integer(wire.version, 'UpdateClusterRequest.version'),
    spec: decodeClusterSpec(required(wire.spec, 'UpdateClusterRequest.spec')),
    rotateWorkerToken: wire.rotateWorkerToken,
    rotateManagerToken: wire.rotateManagerToken,
    rotateUnlockKey: wire.rotateUnlockKey,
    ...(wire.acmeKeys && { acmeKeys: decodeAcmeKeys(wire.acmeKeys) }),
    ...(wire.signingCa
      ? { signingCa: { certPem: wire.signingCa.certPem, keyPem: wire.signingCa.keyPem } }
      : {}),
  }),
);

export const updateNodeRequest = bytesCodec(
  messages.message('UpdateNodeRequest'),
  (request: RequestOf<'updateNode'>) => ({
    ref: request.ref,
    version: request.version,
    spec: encodeNodeSpec(request.spec),
  }),
  (wire): RequestOf<'updateNode'> => ({
    ref: wire.ref,
    version: integer(wire.version, 'UpdateNodeRequest.version'),
    spec: decodeNodeSpec(required(wire.spec, 'UpdateNodeRequest.spec')),
  }),
);

export const removeNodeRequest = bytesCodec(
  messages.message('RemoveNodeRequest'),
  ({ ref, force }: RequestOf<'removeNode'>) => ({ ref, force }),
  ({ ref, force }): RequestOf<'removeNode'> => ({ ref, force }),
);

export const drainNodeRequest = bytesCodec(
  messages.message('DrainNodeRequest'),
  ({ ref, withinMs }: RequestOf<'drainNode'>) => ({ ref, withinNs: encodeDuration(withinMs) }),
  ({ ref, withinNs }): RequestOf<'drainNode'> => ({ ref, withinMs: decodeDuration(withinNs) }),
);

export const rebalanceServiceRequest = bytesCodec(
  messages.message('RebalanceServiceRequest'),
  ({ ref, dryRun }: RequestOf<'rebalanceService'>) => ({ ref, dryRun }),
  ({ ref, dryRun }): RequestOf<'rebalanceService'> => ({ ref, dryRun }),
);

export const getServiceRequest = bytesCodec(
  messages.message('GetServiceRequest'),
  ({ ref, insertDefaults }: RequestOf<'getService'>) => ({ ref, insertDefaults }),
  ({ ref, insertDefaults }): RequestOf<'getService'> => ({ ref, insertDefaults }),
);

export const createServiceRequest = bytesCodec(
  messages.message('CreateServiceRequest'),
  (request: RequestOf<'createService'>) => ({ spec: encodeServiceSpec(request.spec) }),
  (wire): RequestOf<'createService'> => ({
    spec: decodeServiceSpec(required(wire.spec, 'CreateServiceRequest.spec')),
  }),
);

const rollback = enumCodec<ServiceRollback__Output, RequestOf<'updateService'>['rollback']>()({
  SERVICE_ROLLBACK_UNSPECIFIED: undefined,
  SERVICE_ROLLBACK_NONE: 'none',
  SERVICE_ROLLBACK_PREVIOUS: 'previous',
});

export const updateServiceRequest = bytesCodec(
  messages.message('UpdateServiceRequest'),
  (request: RequestOf<'updateService'>) => ({
    ref: request.ref,
    version: request.version,
    spec: encodeServiceSpec(request.spec),
    rollback: rollback.encode(request.rollback),
    isTyped: request.isTyped === true,
  }),
  (wire): RequestOf<'updateService'> => ({
    ref: wire.ref,
    version: integer(wire.version, 'UpdateServiceRequest.version'),
    spec: decodeServiceSpec(required(wire.spec, 'UpdateServiceRequest.spec')),
    rollback: rollback.decode(wire.rollback, 'UpdateServiceRequest.rollback'),
    ...(wire.isTyped && { isTyped: true }),
  }),
);

export const createNetworkRequest = bytesCodec(
  messages.message('CreateNetworkRequest'),
  (request: RequestOf<'createNetwork'>) => ({ spec: encodeNetworkSpec(request.spec) }),
  (wire): RequestOf<'createNetwork'> => ({
    spec: decodeNetworkSpec(required(wire.spec, 'CreateNetworkRequest.spec')),
  }),
);

export const createSecretRequest = bytesCodec(
  messages.message('CreateSecretRequest'),
  (request: RequestOf<'createSecret'>) => ({ spec: encodeSecretSpec(request.spec) }),
  (wire): RequestOf<'createSecret'> => ({
    spec: decodeSecretSpec(required(wire.spec, 'CreateSecretRequest.spec')),
  }),
);

export const updateSecretRequest = bytesCodec(
  messages.message('UpdateSecretRequest'),
  (request: RequestOf<'updateSecret'>) => ({
    ref: request.ref,
    version: request.version,
    spec: encodeSecretSpec(request.spec),
  }),
  (wire): RequestOf<'updateSecret'> => ({
    ref: wire.ref,
    version: integer(wire.version, 'UpdateSecretRequest.version'),
    spec: decodeSecretSpec(required(wire.spec, 'UpdateSecretRequest.spec')),
  }),
);

export const createConfigRequest = bytesCodec(
  messages.message('CreateConfigRequest'),
  (request: RequestOf<'createConfig'>) => ({ spec: encodeSecretSpec(request.spec) }),
  (wire): RequestOf<'createConfig'> => ({
    spec: decodeSecretSpec(required(wire.spec, 'CreateConfigRequest.spec')),
  }),
);

export const updateConfigRequest = bytesCodec(
  messages.message('UpdateConfigRequest'),
  (request: RequestOf<'updateConfig'>) => ({
    ref: request.ref,
    version: request.version,
    spec: encodeSecretSpec(request.spec),
  }),
  (wire): RequestOf<'updateConfig'> => ({
    ref: wire.ref,
    version: integer(wire.version, 'UpdateConfigRequest.version'),
    spec: decodeSecretSpec(required(wire.spec, 'UpdateConfigRequest.spec')),
  }),
);
