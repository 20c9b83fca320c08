// What the views of a task's networks say about a name or an address. Pure: the resolver does the I/O. Names are
// compared in lower case without a trailing dot.
import { isIPv4 } from 'node:net';
import { taskContainerId } from '../../../shared/ids.ts';
import { memo } from '../../../shared/memo.ts';
import type { NetworkView, ViewEndpoint, ViewService } from '../../../shared/model/networks/view.ts';
import type { AttachRequest } from '../api.ts';
import { ipv6Of } from '../desired/addressing.ts';

/** `addresses` may hold both families. An empty answer to a known name means "no such type", never "no such name". */
export type ZoneAnswer =
  { readonly known: true; readonly addresses: readonly string[] } | { readonly known: false };

export type Asker = Pick<AttachRequest, 'taskId' | 'checks' | 'stack'>;

const UNKNOWN: ZoneAnswer = { known: false };
const TASKS_PREFIX = 'tasks.';
const REVERSE_SUFFIX = '.in-addr.arpa';
const REVERSE_SUFFIX_V6 = '.ip6.arpa';
const NIBBLES_OF_V6 = 32;
/** A container answers to so many characters of its id, as in Docker. */
const SHORT_ID_LENGTH = 12;

function normalName(name: string): string {
  return name.toLowerCase().replace(/\.$/, '');
}

/**
 * Asks the networks in the task's order. The first one that knows the name answers. The ingress network has no names.
 * A service of the task's own stack comes before all others, on whichever network it is.
 */
export function lookupName(views: readonly NetworkView[], name: string, asker?: Asker): ZoneAnswer {
  const wanted = normalName(name);
  const ofStack = asker?.stack === undefined ? UNKNOWN : lookupAmong(views, wanted, asker, asker.stack);
  return ofStack.known ? ofStack : lookupAmong(views, wanted, asker);
}

/** @param stack only its services count */
function lookupAmong(
  views: readonly NetworkView[],
  wanted: string,
  asker: Asker | undefined,
  stack?: string,
): ZoneAnswer {
  for (const view of views) {
    if (view.ingress) {
      continue;
    }
    const suffix = `.${view.name.toLowerCase()}`;
    const candidates = wanted.endsWith(suffix) ? [wanted, wanted.slice(0, -suffix.length)] : [wanted];
    for (const candidate of candidates) {
      const answer = ownAnswer(view, candidate, asker, stack) ?? lookupIn(view, candidate, stack);
      if (answer.known) {
        return answer;
      }
    }
  }
  return UNKNOWN;
}

/**
 * A service leads to a task only after its checks have passed. Until then the task finds itself under the service's names.
 * While others serve, that holds only for a name in a check, because a new member may look for its cluster by the name.
 */
function ownAnswer(
  view: NetworkView,
  name: string,
  asker: Asker | undefined,
  stack?: string,
): ZoneAnswer | undefined {
  const services = servicesNamed(view, name, stack);
  if (services === undefined || !asker?.checks?.length) {
    return undefined;
  }
  const [own] = endpointsByName(view).get(asker.taskId) ?? [];
  if (
    own === undefined ||
    own.state === 'serving' ||
    !services.some(({ endpoints }) => endpoints.includes(own))
  ) {
    return undefined;
  }
  // The first word is a program, which often has the name of its service.
  const words = asker.checks.flatMap((command) =>
    command
      .toLowerCase()
      .replace(/^\s*\S+/, '')
      .split(/[^\w.-]+/),
  );
  return words.includes(name) || services.flatMap(servingAddresses).length === 0
    ? { known: true, addresses: own.addresses.map(bare) }
    : undefined;
}

function lookupIn(view: NetworkView, name: string, stack?: string): ZoneAnswer {
  const services = servicesNamed(view, name, stack);
  if (services !== undefined) {
    return { known: true, addresses: services.flatMap(addressesOf) };
  }
  if (name.startsWith(TASKS_PREFIX)) {
    const all = servicesNamed(view, name.slice(TASKS_PREFIX.length), stack);
    return all === undefined ? UNKNOWN : { known: true, addresses: all.flatMap(servingAddresses) };
  }
  if (stack !== undefined) {
    return UNKNOWN;
  }
  const endpoints = endpointsByName(view).get(name) ?? endpointsByShortId(view, name);
  return endpoints === undefined
    ? UNKNOWN
    : { known: true, addresses: atBest(endpoints).flatMap((endpoint) => endpoint.addresses.map(bare)) };
}

/** Undefined if there is none. */
function servicesNamed(view: NetworkView, name: string, stack?: string): readonly ViewService[] | undefined {
  const all = servicesByName(view).get(name);
  const services = stack === undefined ? all : all?.filter((service) => isOfStack(service, stack));
  return services?.length ? services : undefined;
}

/** A stack's service is called STACK_KEY, and has the key as an alias. So `shop_test_db` is no service of `shop`. */
function isOfStack({ name, aliases }: ViewService, stack: string): boolean {
  return aliases.some((key) => name === `${stack}_${key.replaceAll('.', '-')}`);
}

const servicesByName = perView(({ services }) =>
  indexed(services, ({ name, aliases }) => [name, ...aliases]),
);

const endpointsByName = perView(({ services }) =>
  indexed(
    services.flatMap(({ endpoints }) => endpoints),
    ({ taskName, taskId, aliases }) => [taskName, taskId, ...aliases],
  ),
);

const SHORT_ID = /^[0-9a-z]{12}$/;

/** Short ids are computed at the first query for one, because such queries are rare. */
function endpointsByShortId(view: NetworkView, name: string): readonly ViewEndpoint[] | undefined {
  return SHORT_ID.test(name) ? shortIds(view).get(name) : undefined;
}

/** Releases before 1.0.0 named containers by the beginning of their task's id. */
const shortIds = perView(({ services }) =>
  indexed(
    services.flatMap(({ endpoints }) => endpoints),
    (endpoint) => [shortContainerId(endpoint), shortId(endpoint.taskId)],
  ),
);

/** Kept by endpoint: views change often, but most of their endpoints do not. */
const shortContainerId = memo(({ taskId }: ViewEndpoint) => shortId(taskContainerId(taskId)));

function shortId(id: string): string {
  return id.slice(0, SHORT_ID_LENGTH);
}

/**
 * A task and its successor may share a hostname: the serving one gets it. If none serves, the others answer, so that
 * members of a cluster find each other while it starts.
 */
function atBest(endpoints: readonly ViewEndpoint[]): readonly ViewEndpoint[] {
  for (const state of ['serving', 'starting'] as const) {
    const found = endpoints.filter((endpoint) => endpoint.state === state);
    if (found.length > 0) {
      return found;
    }
  }
  return endpoints;
}

/** The virtual IP if there is one, else all serving tasks. */
function addressesOf(service: ViewService): string[] {
  return service.mode === 'vip' && service.virtualIps.length > 0
    ? service.virtualIps.map(bare)
    : servingAddresses(service);
}

function servingAddresses(service: ViewService): string[] {
  return service.endpoints
    .filter((endpoint) => endpoint.state === 'serving')
    .flatMap((endpoint) => endpoint.addresses.map(bare));
}

/** Without prefix length. IPv6 addresses get the form that all comparisons here use. */
function bare(address: string): string {
  const text = address.split('/')[0] ?? address;
  return ipv6Of([text])[0] ?? text;
}

/** Turns `5.1.0.10.in-addr.arpa`, or 32 nibbles and `.ip6.arpa`, into the address. Undefined for other names. */
export function reverseAddress(name: string): string | undefined {
  const wanted = normalName(name);
  if (wanted.endsWith(REVERSE_SUFFIX_V6)) {
    const nibbles = wanted.slice(0, -REVERSE_SUFFIX_V6.length).split('.').reverse();
    return nibbles.length === NIBBLES_OF_V6 && nibbles.every((one) => /^[0-9a-f]$/.test(one))
      ? ipv6Of([nibbles.join('').replace(/(.{4})(?=.)/g, '$1:')])[0]
      : undefined;
  }
  if (!wanted.endsWith(REVERSE_SUFFIX)) {
    return undefined;
  }
  const address = wanted.slice(0, -REVERSE_SUFFIX.length).split('.').reverse().join('.');
  return isIPv4(address) ? address : undefined;
}

/** Names of an address: the task's, or the service's for a virtual IP. */
export function lookupAddress(views: readonly NetworkView[], address: string): string[] {
  return views
    .filter((view) => !view.ingress)
    .flatMap((view) => (holdersByAddress(view).get(address) ?? []).map(({ name }) => `${name}.${view.name}`));
}

const holdersByAddress = perView(({ services }) =>
  indexed(
    services.flatMap(({ name, virtualIps, endpoints }) => [
      { name, addresses: virtualIps },
      ...endpoints
        .filter(({ taskName }) => taskName !== '')
        .map(({ taskName, addresses }) => ({ name: taskName, addresses })),
    ]),
    ({ addresses }) => addresses.map(bare),
  ),
);

/** Computed at the first use and kept as long as the view, because queries are far more frequent than views. */
function perView<Index>(make: (view: NetworkView) => Index): (view: NetworkView) => Index {
  const made = new WeakMap<NetworkView, Index>();
  return (view) => {
    const index = made.get(view) ?? make(view);
    made.set(view, index);
    return index;
  };
}

/** All items of each key, in lower case. Plain containers have an empty service name, which is left out. */
function indexed<Item>(
  items: readonly Item[],
  keysOf: (item: Item) => readonly string[],
): ReadonlyMap<string, readonly Item[]> {
  const index = new Map<string, Item[]>();
  for (const item of items) {
    for (const key of new Set(keysOf(item).map((one) => one.toLowerCase()))) {
      const alike = index.get(key);
      if (alike === undefined) {
        index.set(key, [item]);
      } else {
        alike.push(item);
      }
    }
  }
  index.delete('');
  return index;
}
