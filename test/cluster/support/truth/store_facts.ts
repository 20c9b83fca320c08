// Derives from the store what a host's kernel should hold, in the same sentences as kernel_facts.ts. It is independent of
// skein's own planning code.
import type { ServiceJson } from '../engine.ts';
import type { Host } from '../lab.ts';
import { familyOf, portFacts } from './kernel_facts.ts';
import { type Endpoint, type NetworkJson, type World, bare } from './world.ts';

/** Of ids, in the names of links and namespaces. */
const SHORT_ID = 12;

/** The proxy has a link in the network, and an address that its node has given. */
const PROXY_FACTS = ['link t-entry', 'way to the node nowhere', 'hairpin 169.254.255.1'];

const short = (id: string): string => id.slice(0, SHORT_ID);
const addressesOn = (endpoints: readonly Endpoint[], { Id }: NetworkJson): string[] =>
  endpoints.flatMap(({ addresses }) => addresses.get(Id) ?? []);

export function storeFacts(world: World, host: Host): string[] {
  const here = world.endpoints.filter((endpoint) => endpoint.host === host);
  const networks = world.networks.filter(
    (network) => network.Ingress || hasProxy(world, network) || addressesOn(here, network).length > 0,
  );
  return [
    ...(networks.some((network) => hasProxy(world, network)) ? ['entry'] : []),
    ...here.flatMap(({ id, addresses }) => [
      id,
      ...[...addresses.values()].flat().map((address) => `${id}: address ${address}`),
      ...(addresses.size === 0 ? [`net-local: link t-${short(id)}`] : []),
    ]),
    ...networks.flatMap((network) => {
      const name = `net-${short(network.Id)}`;
      return [name, ...networkFacts(world, network, host).map((fact) => `${name}: ${fact}`)];
    }),
    ...networks.filter(({ Internal }) => !Internal).map(({ Id }) => `host: link sk-${short(Id)}`),
    ...networks.filter(({ Ingress }) => Ingress).flatMap((ingress) => publishedFacts(world, ingress)),
  ];
}

/** This holds while each host is an entry node, and each service with a domain has one overlay. */
function hasProxy({ services }: World, network: NetworkJson): boolean {
  return services.some(
    (service) =>
      Boolean(Object(service.Spec['Labels'])['skein.domain']) &&
      !network.Ingress &&
      virtualOn(service, network).length > 0,
  );
}

function networkFacts(world: World, network: NetworkJson, host: Host): string[] {
  const { endpoints, hosts, services } = world;
  const members = endpoints.filter(({ addresses }) => addresses.has(network.Id));
  const gateways = (network.IPAM.Config ?? []).map(({ Gateway }) => bare(Gateway));
  const families = new Set(gateways.map(familyOf));
  const isEverywhere = network.Ingress || hasProxy(world, network);
  const peers = [...hosts]
    .filter(([other]) => other !== host && (isEverywhere || members.some((member) => member.host === other)))
    .map(([, address]) => address);
  const towardsEach = (fact: string): string[] =>
    peers.flatMap((peer) => Array.from(families, (family) => `${fact} ${peer}, ${family}`));
  return [
    'link vxlan0',
    ...(network.Internal ? [] : ['link up']),
    ...(hasProxy(world, network) ? PROXY_FACTS : []),
    ...[...gateways, ...services.flatMap((service) => virtualOn(service, network))].map(
      (address) => `address ${address}`,
    ),
    ...peers.flatMap((peer) => [`tunnel to ${peer}`, `way to the node ${peer}`]),
    ...towardsEach('next hop to'),
    ...(network.Ingress ? towardsEach('answers to') : []),
    ...(network.Ingress ? peers.flatMap((peer) => [`peers: ${peer}`, `zones: ${peer}`]) : []),
    ...members.flatMap((member) =>
      member.host === host ? localFacts(member, network) : remoteFacts(member, network, hosts),
    ),
    ...addressesOn(
      members.filter((member) => member.host === host && needsHairpin(world, network, member)),
      network,
    ).map((address) => `hairpin ${address}`),
    ...services.flatMap((service) => balanceFacts(service, network, members)),
  ];
}

/** An endpoint can call itself through a virtual IP. By its default route, callers can come from its other subnets. */
function needsHairpin({ networks, services }: World, network: NetworkJson, { addresses }: Endpoint): boolean {
  const own = [...addresses.keys()].flatMap((id) => networks.filter(({ Id }) => Id === id));
  const wayOut = own.find(({ Ingress }) => Ingress) ?? own.find(({ Internal }) => !Internal);
  return (
    services.some((service) => virtualOn(service, network).length > 0) ||
    (own.length > 1 && wayOut === network)
  );
}

function localFacts({ id, addresses }: Endpoint, { Id }: NetworkJson): string[] {
  const link = `t-${short(id)}`;
  return [
    `link ${link}`,
    ...(addresses.get(Id) ?? []).flatMap((address) => [
      `way to ${address}: ${link}`,
      `neighbour ${address} at ${link}`,
    ]),
  ];
}

function remoteFacts(
  { host, addresses }: Endpoint,
  { Id }: NetworkJson,
  hosts: ReadonlyMap<Host, string>,
): string[] {
  return (addresses.get(Id) ?? []).map((address) => `way to ${address}: ${hosts.get(host) ?? 'a lost host'}`);
}

export function virtualOn({ Endpoint }: ServiceJson, { Id }: NetworkJson): string[] {
  return [...(Endpoint?.VirtualIPs ?? []), ...(Endpoint?.VirtualIPs6 ?? [])]
    .filter(({ NetworkID }) => NetworkID === Id)
    .map(({ Addr }) => bare(Addr));
}

function balanceFacts(service: ServiceJson, network: NetworkJson, members: readonly Endpoint[]): string[] {
  const addresses = addressesOn(
    members.filter(({ serviceId }) => serviceId === service.ID),
    network,
  );
  const led = (virtual: string) =>
    addresses.filter((address) => familyOf(address) === familyOf(virtual)).toSorted();
  return [
    ...virtualOn(service, network)
      .filter((virtual) => led(virtual).length > 0)
      .map((virtual) => `service ${virtual}: ${led(virtual).join(' ')}`),
    ...(network.Ingress ? portsOf(service).flatMap((port) => portFacts(port, addresses)) : []),
  ];
}

function portsOf({ Endpoint }: ServiceJson): string[] {
  return (Endpoint?.Ports ?? []).map(({ Protocol, PublishedPort }) => `${Protocol} ${PublishedPort}`);
}

/** Every host has every port, also of a service that nobody serves at the moment: callers are refused. */
function publishedFacts({ services }: World, ingress: NetworkJson): string[] {
  const families = new Set((ingress.IPAM.Config ?? []).map(({ Gateway }) => familyOf(bare(Gateway))));
  return services
    .flatMap(portsOf)
    .flatMap((port) =>
      Array.from(families, (family) => `host: port ${port}, ${family}: net-${short(ingress.Id)}`),
    );
}
