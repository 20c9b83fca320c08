// Checks a cluster's networks after a test. The kernels of all hosts must match the store exactly, names must resolve, no
// address may be used twice, and no daemon may have repaired anything. The kernels are read first, because the daemons' own
// comparison repairs them.
import { Engine } from './engine.ts';
import { eventually } from './eventually.ts';
import { type Host, logOf } from './lab.ts';
import { kernelFacts } from './truth/kernel_facts.ts';
import { readKernel } from './truth/kernel_reading.ts';
import { wrongNames } from './truth/names.ts';
import { storeFacts, virtualOn } from './truth/store_facts.ts';
import { bare, type Endpoint, readWorld, type World } from './truth/world.ts';

/** Nodes are back and replicas replaced by then, or the cluster is not whole: the caller's finding. */
const REST_LIMIT_MS = 45_000;
/** From the store's last change until every kernel follows: far more than views take, and than it takes to notice drift. */
const FOLLOW_LIMIT_MS = 12_000;
/** What a daemon logs when its comparison (every 30 s, and when asked) finds the kernel otherwise than it left it. */
const MENDED = 'the network differed from its plan: mended';

interface CheckJson {
  readonly Name: string;
  readonly Differences: readonly string[];
  readonly Problems: readonly string[];
}

/**
 * Waits until the store is at rest, gives the kernels a moment to follow, and judges.
 * @param hosts all that are in the cluster and up
 * @param from the manager whose store is believed
 * @throws Error with every finding, one a line
 */
export async function proveNetworks(hosts: readonly Host[], from: Host): Promise<void> {
  let told = '';
  let since = 0;
  const findings = await eventually('a cluster at rest', REST_LIMIT_MS, async () => {
    const began = performance.now();
    const world = await readWorld(hosts, from);
    const telling = hosts.flatMap((host) => storeFacts(world, host)).join();
    if (telling !== told || world.restless.length > 0) {
      told = telling;
      since = began;
    }
    if (world.restless.length > 0) {
      throw new Error(world.restless.join('\n'));
    }
    const found = await look(hosts, world);
    if (found.length > 0 && began - since < FOLLOW_LIMIT_MS) {
      throw new Error(found.join('\n'));
    }
    return found;
  });
  const mended = await Promise.all(hosts.map(mendedBy));
  const planned = await Promise.all(hosts.map(againstPlan));
  const all = [...findings, ...mended.flat(), ...planned.flat()];
  if (all.length > 0) {
    throw new Error(`the networks are not as the store says:\n${all.join('\n')}`);
  }
}

/** What a host's kernel has otherwise than the store at this moment. */
export async function lookAtKernel(host: Host, world: World): Promise<readonly string[]> {
  return differences(storeFacts(world, host), kernelFacts(await readKernel(host)));
}

async function look(hosts: readonly Host[], world: World): Promise<readonly string[]> {
  const ofHosts = await Promise.all(
    hosts.map(async (host) => {
      const found = [...(await lookAtKernel(host, world)), ...(await wrongNames(host, world))];
      return found.map((finding) => `${host}: ${finding}`);
    }),
  );
  return [...ofHosts.flat(), ...sharedAddresses(world), ...misheldAddresses(world)];
}

async function mendedBy(host: Host): Promise<readonly string[]> {
  return (await logOf(host)).filter((line) => line.includes(MENDED)).map((line) => `${host}: ${line}`);
}

/** What the daemon itself finds between the kernel and its plans, or in their way. */
async function againstPlan(host: Host): Promise<readonly string[]> {
  const reports = (await new Engine(host).call('POST', '/skein/network/check')) as readonly CheckJson[];
  return reports.flatMap(({ Name, Differences, Problems }) =>
    [...Differences, ...Problems].map((line) => `${host}: ${Name}, by its plan: ${line}`),
  );
}

/** Each fact is wanted as often as it is told. */
function differences(wanted: readonly string[], held: readonly string[]): readonly string[] {
  const left = [...held];
  const lacking = wanted.filter((fact) => {
    const at = left.indexOf(fact);
    return at === -1 || left.splice(at, 1).length === 0;
  });
  return [...lacking.map((fact) => `lacks ${fact}`), ...left.map((fact) => `has ${fact}`)];
}

function sharedAddresses({ networks, services, endpoints }: World): readonly string[] {
  return networks.flatMap((network) => {
    const held = [
      ...endpoints.flatMap(({ addresses }) => addresses.get(network.Id) ?? []),
      ...services.flatMap((service) => virtualOn(service, network)),
      ...(network.IPAM.Config ?? []).map(({ Gateway }) => bare(Gateway)),
    ];
    return held
      .filter((address, index) => held.indexOf(address) !== index)
      .map((address) => `${network.Name}: ${address} is held twice`);
  });
}

/** Plain containers have the addresses that the store holds for them, and it holds no others. */
function misheldAddresses({ endpoints, attachments }: World): readonly string[] {
  const tell = (list: readonly Endpoint[]): string[] =>
    list.flatMap(({ host, addresses }) =>
      [...addresses].map(([network, held]) => `${held.join(' ')} of network ${network} on ${host}`),
    );
  const plain = endpoints.filter(({ serviceId }) => serviceId === '');
  return differences(tell(attachments), tell(plain)).map((finding) => `containers: ${finding}`);
}
