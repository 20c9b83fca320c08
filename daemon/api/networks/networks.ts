// /networks: the cluster's overlays, and the node-local ones that services may name.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { endpointWarnings } from '../../../shared/container/endpoint_options.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { isId } from '../../../shared/ids.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkSpec } from '../../../shared/model/networks/network.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { networkNames } from '../../../worker/plain_container/api.ts';
import type { ConfigUse, UserNetwork } from '../../../worker/user_network/api.ts';
import { CONFIG_DRIVER, withConfiguration } from '../../../worker/user_network/config_network.ts';
import {
  badNetwork,
  networkNameTaken,
  networkNotFound,
  notOfSwarm,
} from '../../../worker/user_network/errors.ts';
import { optionWarnings } from '../../../worker/user_network/options.ts';
import type { UserNetworks } from '../../../worker/user_network/user_networks.ts';
import type { ClusterBackend } from '../backend.ts';
import type { Fields } from '../fields.ts';
import type { RouteTools } from '../route_group.ts';
import { isOlderApi } from '../version.ts';
import { networkListTest, type NetworkWords } from './network_filter.ts';
import { type ContainerSource, findPlainContainer } from '../containers/find_container.ts';
import { readEndpoint } from '../containers/json/container_network.ts';
import {
  isPredefined,
  PREDEFINED_NETWORKS,
  readNetworkSpec,
  writeNetwork,
  writeNetworkServices,
  writePredefined,
} from './json/network.ts';
import { BRIDGE, writeBridge } from './json/bridge_network.ts';
import { withChosenMacs } from '../containers/json/chosen_macs.ts';
import { writeNetworkContainers } from './json/network_containers.ts';
import { writeNetworkView } from './json/network_view.ts';
import { writeLocalStatus, writeNetworkStatus } from './json/network_status.ts';
import { isForSwarm, swarmSpec, swarmWarning } from './json/network_scope.ts';
import { readConfigUse, refuseUnservedNetwork, writeUserNetwork } from './json/user_network.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import { requireAdmin } from '../access/refusals.ts';
import { allTasks } from '../swarm/task_list.ts';
import { allServices } from '../swarm/paged_lists.ts';

/** As `network ls` shows ids. */
const SHORT_ID_LENGTH = 12;

export interface NetworkBackend extends ClusterBackend, ContainerSource {
  readonly userNetworks: UserNetworks;
  /** When the daemon started: its own networks exist since then. Epoch ms. */
  readonly startedAt: number;
  /** The cluster's networks that this node takes part in. */
  localNetworks(): readonly NetworkView[];
}

export function networkRoutes(app: FastifyInstance, backend: NetworkBackend, { log }: RouteTools): void {
  const { userNetworks } = backend;

  app.get('/networks', async (request, reply) => {
    const filters = new Query(request).filters();
    const matches = networkListTest(filters);
    const { controlAvailable, nodeId } = backend.node.status();
    const networks = controlAvailable
      ? (await backend.node.control().listNetworks({ filters }, callContext(reply))).map(writeNetwork)
      : backend
          .localNetworks()
          .filter((view) => matches(overlayWords(view)))
          .map((view) => writeNetworkView(view, nodeId));
    // A manager has listed the networks of the instances already.
    const defined = (controlAvailable ? userNetworks.list() : userNetworks.all()).filter((network) =>
      matches({ ...userWords(network), isUnused: userNetworks.membersOf(network.id).length === 0 }),
    );
    const local = PREDEFINED_NETWORKS.filter((name) => matches(predefinedWords(name)));
    return [
      ...networks,
      ...defined.map((network) => writeUserNetwork(network)),
      ...local.map((name) => ownNetwork(backend, name, 'local')),
    ];
  });

  const inspect = async (request: FastifyRequest, reply: FastifyReply): Promise<Record<string, unknown>> => {
    const query = new Query(request);
    const ref = parameter(request, 'id');
    if (isPredefined(ref)) {
      return ownNetwork(backend, ref, query.string('scope') === 'swarm' ? 'swarm' : 'local');
    }
    const context = callContext(reply);
    const defined = query.string('scope') === 'swarm' ? undefined : await findDefined(backend, ref, context);
    if (defined !== undefined) {
      return writeUserNetwork(defined, userNetworks.membersOf(defined.id));
    }
    const { controlAvailable, nodeId } = backend.node.status();
    if (!controlAvailable) {
      const instance = userNetworks
        .instances()
        .find(({ id, spec }) => spec.name === ref || id === ref || id.slice(0, SHORT_ID_LENGTH) === ref);
      return instance === undefined
        ? writeNetworkView(findView(backend.localNetworks(), ref), nodeId)
        : writeUserNetwork(instance, userNetworks.membersOf(instance.id));
    }
    if (userNetworks.find(ref)?.spec.name === ref && !(await hasClusterNetwork(backend, ref, context))) {
      throw notOfSwarm(ref);
    }
    const network = await backend.node.control().getNetwork({ ref }, context);
    const instance = userNetworks.get(network.id);
    if (instance !== undefined) {
      const spec = { ...instance.spec, labels: network.spec.labels };
      return writeUserNetwork(
        { ...instance, spec, createdAt: network.meta.createdAt },
        userNetworks.membersOf(network.id),
      );
    }
    const { services, tasks } = await holders(backend, network.id, context);
    return {
      ...writeNetwork(network),
      Containers: writeNetworkContainers(network.id, nodeId, tasks),
      Status: writeNetworkStatus(network, services, tasks),
      ...(query.boolean('verbose') && { Services: writeNetworkServices(network.id, services, tasks) }),
    };
  };
  app.get('/networks/:id', async (request, reply) => {
    const network = withChosenMacs(await inspect(request, reply), (id) =>
      backend.containers.find(id)?.view(),
    );
    return isOlderApi(request, '1.52') || network['Driver'] === 'overlay'
      ? network
      : { ...network, Status: writeLocalStatus(network) };
  });

  app.post('/networks/create', async (request, reply) => {
    const json = body(request, 'NetworkCreateRequest');
    const [spec, use] = [readNetworkSpec(json), readConfigUse(json)];
    const context = callContext(reply);
    if (isForSwarm(spec, json.string('Scope'), backend.node.status().controlAvailable)) {
      const network = await backend.node
        .control()
        .createNetwork({ spec: readSwarmNetwork(json, backend) }, context);
      return reply.code(201).send({
        Id: network.id,
        Warning: [swarmWarning(network.spec), ...optionWarnings(spec)].filter(Boolean).join('. '),
      });
    }
    requireAdmin(context.caller, 'a network of one node');
    if (spec.name.trim() === '') {
      throw badNetwork('the network needs a name');
    }
    if (isPredefined(spec.name) || spec.name === 'default') {
      throw new SkeinError(
        'denied',
        'predefined-network',
        `${spec.name} is a pre-defined network and already exists`,
      );
    }
    if (await hasClusterNetwork(backend, spec.name, context)) {
      throw networkNameTaken(spec.name);
    }
    const network = await createUserNetwork(userNetworks, spec, use);
    return reply
      .code(201)
      .send({ Id: network.id, Warning: (use.configOnly === true ? [] : optionWarnings(spec)).join('. ') });
  });

  app.delete('/networks/:id', async (request, reply) => {
    const ref = parameter(request, 'id');
    if (isPredefined(ref)) {
      throw new SkeinError(
        'denied',
        'predefined-network',
        `${ref} is a pre-defined network and cannot be removed`,
      );
    }
    const context = callContext(reply);
    const defined = await findDefined(backend, ref, context);
    if (defined !== undefined) {
      requireAdmin(context.caller, 'a network of one node');
      await userNetworks.remove(defined.id);
    } else if (backend.node.status().state === 'inactive') {
      throw networkNotFound(ref);
    } else {
      await backend.node.control().removeNetwork({ ref }, context);
    }
    return reply.code(204).send();
  });

  app.post('/networks/:id/connect', async (request, reply) => {
    const json = body(request, 'NetworkConnectRequest');
    const container = findPlainContainer(backend, json.string('Container'));
    const target = await requireNetwork(backend, parameter(request, 'id'), callContext(reply));
    const network = readEndpoint(target, json.section('EndpointConfig'));
    await container.connect(network);
    // The answer has no place for a warning.
    for (const warning of endpointWarnings([network])) {
      log.warn({ container: container.id }, warning);
    }
    return reply.code(200).send();
  });

  app.post('/networks/:id/disconnect', async (request, reply) => {
    const json = body(request, 'NetworkDisconnectRequest');
    const container = findPlainContainer(backend, json.string('Container'));
    const ref = parameter(request, 'id');
    // The network of a stopped container may be gone.
    const isNamed = networkNames(container.record.config.networking).includes(ref);
    await container.disconnect(isNamed ? ref : await requireNetwork(backend, ref, callContext(reply)));
    return reply.code(200).send();
  });
}

function createUserNetwork(networks: UserNetworks, spec: NetworkSpec, use: ConfigUse): Promise<UserNetwork> {
  const { configOnly, configFrom } = use;
  if (configOnly === true) {
    return networks.create({ ...spec, driver: CONFIG_DRIVER }, use);
  }
  const whole =
    configFrom === undefined ? spec : withConfiguration(spec, configFrom, networks.find(configFrom));
  refuseUnservedNetwork(whole);
  return networks.create(whole, use);
}

/** Services can use these, so clients may ask for them as networks of the swarm. */
function ownNetwork(
  { containers, taskContainers, startedAt }: NetworkBackend,
  name: string,
  scope: 'local' | 'swarm',
): Record<string, unknown> {
  return name === BRIDGE
    ? {
        ...writeBridge(
          [...containers.list().map((container) => container.view()), ...taskContainers.list()],
          startedAt,
        ),
        Scope: scope,
      }
    : writePredefined(name, scope, startedAt);
}

/** A network of this node. A name of the cluster's networks goes before the beginning of an id. */
async function findDefined(
  backend: NetworkBackend,
  ref: string,
  context: CallContext,
): Promise<UserNetwork | undefined> {
  const found = backend.userNetworks.find(ref);
  const isNamed = found !== undefined && [found.id, found.spec.name].includes(ref);
  return found === undefined || isNamed || !(await hasClusterNetwork(backend, ref, context))
    ? found
    : undefined;
}

/** Whether the cluster has the network, as far as this node knows. */
async function hasClusterNetwork(
  { node, localNetworks }: NetworkBackend,
  ref: string,
  context: CallContext,
): Promise<boolean> {
  if (!node.status().controlAvailable) {
    return localNetworks().some(({ networkId, name }) => networkId === ref || name === ref);
  }
  try {
    await node.control().getNetwork({ ref }, context);
    return true;
  } catch (error) {
    if (error instanceof SkeinError && error.kind === 'not-found') {
      return false;
    }
    throw error;
  }
}

/** The network as containers name it. A worker cannot know all networks of the cluster: its managers will tell. */
async function requireNetwork(backend: NetworkBackend, ref: string, context: CallContext): Promise<string> {
  const defined = isPredefined(ref) ? undefined : await findDefined(backend, ref, context);
  const { state, controlAvailable } = backend.node.status();
  const mayBeThere =
    defined !== undefined ||
    isPredefined(ref) ||
    (controlAvailable ? await hasClusterNetwork(backend, ref, context) : state !== 'inactive');
  if (!mayBeThere) {
    throw networkNotFound(ref);
  }
  return defined?.spec.name ?? ref;
}

/** A worker knows only the networks of its own tasks. */
function findView(views: readonly NetworkView[], ref: string): NetworkView {
  const named = views.find(({ networkId, name }) => networkId === ref || name === ref);
  const begins = views.filter(({ networkId }) => networkId.startsWith(ref));
  const found = named ?? (begins.length === 1 ? begins[0] : undefined);
  if (found === undefined) {
    throw new SkeinError('not-found', 'network-not-found', `network ${ref} not found`);
  }
  return found;
}

/** The services and tasks that may have addresses on the network. */
async function holders(
  backend: NetworkBackend,
  networkId: Id,
  context: CallContext,
): Promise<{ readonly services: readonly Service[]; readonly tasks: readonly Task[] }> {
  const control = backend.node.control();
  const [services, tasks] = await Promise.all([
    allServices(control, { filters: {}, status: false }, context, (one) => one),
    allTasks(control, { network: [networkId], runtime: ['container', 'attachment'] }, context),
  ]);
  return { services: services.map(({ service }) => service), tasks };
}

function userWords({ id, spec }: UserNetwork): NetworkWords {
  const { name, driver, labels } = spec;
  return { name, id, driver, scope: isId(id) ? 'swarm' : 'local', type: 'custom', labels };
}

function predefinedWords(name: string): NetworkWords {
  return { name, id: name, driver: name === 'none' ? 'null' : name, scope: 'local', type: 'builtin' };
}

function overlayWords({ name, networkId }: NetworkView): NetworkWords {
  return { name, id: networkId, driver: 'overlay', scope: 'swarm', type: 'custom' };
}

/** @throws SkeinError if a network of this node has the name */
export function readSwarmNetwork(
  json: Fields,
  { userNetworks }: Pick<NetworkBackend, 'userNetworks'>,
): NetworkSpec {
  const spec = readNetworkSpec(json);
  if (userNetworks.find(spec.name)?.spec.name === spec.name) {
    throw networkNameTaken(spec.name);
  }
  return swarmSpec(spec, readConfigUse(json));
}
