// Puts the steps of a deploy in order, and finds the services that stand in each other's way. Pure.
import type { Port, Service, ServiceSpec } from '../../client/types.ts';
import { dataMounts, dependenciesOf } from '../model.ts';
import { domainClaims, hasDomains, publishesEntryPort } from './domains.ts';

/** Domains share these ports with each other, but not with a service that publishes one. */
const ENTRY_CLAIM = 'the ports 80 and 443';

export interface Change {
  readonly spec: ServiceSpec;
  readonly stored: Service | undefined;
}

export function portKey({ PublishedPort, Protocol }: Port): string {
  return `port ${PublishedPort}/${Protocol}`;
}

export function fixedPorts(spec: ServiceSpec | undefined): readonly Port[] {
  return spec?.EndpointSpec?.Ports?.filter(({ PublishedPort }) => PublishedPort) ?? [];
}

/** Its ports and domains, as the plan names them. */
export function claimsOf(spec: ServiceSpec | undefined): readonly string[] {
  return [
    ...fixedPorts(spec).map(portKey),
    ...domainClaims(spec).map(({ host, path = '' }) => `the domain ${host}${path}`),
  ];
}

/** A service comes after its dependencies. */
export function inOrder<T extends Change>(
  steps: readonly T[],
): { readonly steps: readonly T[]; readonly problems: readonly string[] } {
  const byName = new Map(steps.map((step) => [step.spec.Name, step]));
  const edges = steps.flatMap((step) =>
    dependenciesOf(step.spec, byName)
      .flatMap(({ name }) => byName.get(name) ?? [])
      .map((first) => ({ first, step })),
  );
  const followers = Map.groupBy(edges, ({ first }) => first.spec.Name);
  const waits = new Map(
    [...Map.groupBy(edges, ({ step }) => step.spec.Name)].map(([name, { length }]) => [name, length]),
  );
  // The loop also visits what it adds.
  const ordered = steps.filter(({ spec }) => !waits.has(spec.Name));
  for (const { spec } of ordered) {
    for (const { step } of followers.get(spec.Name) ?? []) {
      const left = (waits.get(step.spec.Name) ?? 0) - 1;
      waits.set(step.spec.Name, left);
      if (left === 0) {
        ordered.push(step);
      }
    }
  }
  const stuck = steps.filter(({ spec }) => waits.get(spec.Name));
  const circle = `${stuck.map(({ spec }) => spec.Name).join(', ')} wait for each other's start: end the circle`;
  return { steps: [...ordered, ...stuck], problems: stuck.length === 0 ? [] : [circle] };
}

export function portProblems(steps: readonly Change[]): readonly string[] {
  const uses = steps.flatMap(({ spec }) => fixedPorts(spec).map((port) => ({ port, name: spec.Name })));
  return [...Map.groupBy(uses, ({ port }) => portKey(port))]
    .filter(([, users]) => users.length > 1 && users.some(({ port }) => port.PublishMode !== 'host'))
    .map(
      ([key, users]) =>
        `${users.map(({ name }) => name).join(' and ')} publish ${key}, which a cluster has only once`,
    );
}

/** The services outside the file that write data which a step begins to write. A renamed service is one. */
export function predecessorsOf(steps: readonly Change[], orphans: readonly Service[]): ReadonlySet<Service> {
  const written = (spec: ServiceSpec | undefined) =>
    (spec === undefined ? [] : dataMounts(spec))
      .filter(({ ReadOnly }) => !ReadOnly)
      .map(({ Source }) => Source);
  const taken = new Set(
    steps.flatMap(({ spec, stored }) =>
      written(spec).filter((name) => !written(stored?.Spec).includes(name)),
    ),
  );
  return new Set(orphans.filter(({ Spec }) => written(Spec).some((name) => taken.has(name))));
}

/** False for a rival that only has domains to hand over. It can serve them until their new owners do. */
export function holdsPorts(steps: readonly Change[], { Spec }: Service): boolean {
  const specs = steps.map(({ spec }) => spec);
  const wanted = new Set(specs.flatMap(fixedPorts).map(portKey));
  return (
    fixedPorts(Spec).some((port) => wanted.has(portKey(port))) ||
    (specs.some(hasDomains) ? publishesEntryPort(Spec) : hasDomains(Spec))
  );
}

/** The services outside the deploy that cannot run beside it, each with the reason. */
export function rivalsOf(
  steps: readonly Change[],
  others: readonly Service[],
  isSpared: (service: Service) => boolean,
): ReadonlyMap<Service, string> {
  const takers = new Map(
    steps.flatMap(({ spec, stored }) => {
      const had = new Set(claimsOf(stored?.Spec));
      return claimsOf(spec)
        .filter((claim) => !had.has(claim))
        .map((claim) => [claim, spec.Name] as const);
    }),
  );
  const specs = steps.map(({ spec }) => spec);
  const routed = specs.find(hasDomains);
  const entryUser = routed ?? specs.find(publishesEntryPort);
  const blocksEntry = routed === undefined ? hasDomains : publishesEntryPort;
  if (entryUser !== undefined) {
    takers.set(ENTRY_CLAIM, entryUser.Name);
  }
  const advice = (other: Service, claim: string) =>
    isSpared(other)
      ? `deploy that too, or remove it with \`skein service rm ${other.Spec.Name}\``
      : `remove that with --prune, or keep it in the file${claim === ENTRY_CLAIM ? ' without them' : ''}`;
  return new Map(
    others.flatMap((other) =>
      [...claimsOf(other.Spec), ...(blocksEntry(other.Spec) ? [ENTRY_CLAIM] : [])]
        .filter((claim) => takers.has(claim))
        .map(
          (claim) =>
            [
              other,
              `${takers.get(claim)} needs ${claim}, which ${other.Spec.Name} still uses: ${advice(other, claim)}`,
            ] as const,
        ),
    ),
  );
}
