// Says what a spec uses outside the stacks of a grant, beyond what an admin has allowed. Pure.
import { SkeinError } from '../errors.ts';
import { type Allowance, coversStack, type GrantSpec } from '../model/access.ts';
import type { Annotations } from '../model/meta.ts';
import type { Network } from '../model/networks/network.ts';
import type { ServiceSpec } from '../model/service.ts';
import { allowanceProblem, isAllowed, writableAbove } from './allowances.ts';
import { allowCommand, needsAllowance } from './errors.ts';
import { type Reach, type Scope, stackOf, type Surroundings } from './reach/reach.ts';
import { serviceReach } from './reach/service.ts';

/** One refusal names so many things. */
const MAX_NAMED = 50;

export interface Rights {
  readonly grant: GrantSpec;
  /** Those of all stacks. */
  readonly allowances: readonly Allowance[];
}

export interface Excess {
  /** Such as "service shop_web binds /srv/shop". */
  readonly what: string;
  /** What would open it. Absent: only an admin can do it. */
  readonly allowance?: Allowance;
}

/** For a caller without the store. It judges volumes, secrets, configs and services by their names. */
export function knowingOnly(networks: readonly Network[], stacks: readonly string[] = []): Surroundings {
  return {
    network: (ref) => networks.find(({ id, spec }) => id === ref || spec.name === ref)?.spec,
    data: () => undefined,
    service: () => undefined,
    mounts: () => [],
    hasStack: (name) => stacks.includes(name),
  };
}

export function scopeOf(object: Annotations, { grant }: Rights, surroundings: Surroundings): Scope {
  return {
    name: object.name,
    stack: stackOf(object),
    surroundings,
    isOwn: (stack) => coversStack(grant, stack),
  };
}

/** Empty if the role `deploy` may change the service and enter its containers. The caller checks the service's own stack. */
export function serviceExcesses(
  spec: ServiceSpec,
  rights: Rights,
  surroundings: Surroundings,
): readonly Excess[] {
  const scope = scopeOf(spec, rights, surroundings);
  return excessesAmong(serviceReach(spec, scope), `service ${spec.name}`, scope.stack, rights);
}

/** @param subject such as "service shop_web" */
export function excessesAmong(
  reaches: readonly Reach[],
  subject: string,
  stack: string,
  { allowances }: Rights,
): readonly Excess[] {
  return reaches.flatMap(({ text, kind, value = '' }): readonly Excess[] => {
    const what = `${subject} ${text}`;
    if (kind === undefined) {
      return [{ what }];
    }
    const isBind = kind === 'bind' || kind === 'bind-ro';
    const above = isBind ? writableAbove(allowances, value) : undefined;
    if (above !== undefined && !isAllowed(allowances, { stack, kind: 'bind', value: '/' })) {
      return [{ what: `${what}, where containers that bind ${above.value} could have put a link` }];
    }
    const allowance = { stack, kind, value };
    if (isAllowed(allowances, allowance)) {
      return [];
    }
    // An admin pastes the advice, so it must never be a pattern that the user has chosen.
    const isPattern = value.endsWith('*') || allowanceProblem(allowance) !== undefined;
    return [isPattern || stack.includes('*') ? { what } : { what, allowance }];
  });
}

/** @throws SkeinError `needs-allowance`, which names them all */
export function refuseExcesses(grant: GrantSpec, excesses: readonly Excess[]): void {
  const all = [...new Map(excesses.map((excess) => [excess.what, excess])).values()];
  const [first] = all;
  if (first === undefined) {
    return;
  }
  if (all.length === 1 && first.allowance !== undefined) {
    throw needsAllowance(grant, first.what, first.allowance);
  }
  const named = all.slice(0, MAX_NAMED);
  const commands = new Set(named.flatMap(({ allowance }) => (allowance ? allowCommand(allowance) : [])));
  const lines = [
    `${grant.name} may not use what lies outside its stacks:`,
    ...named.map(({ what, allowance }) => `  ${what}${allowance ? '' : ' (only an admin can do that)'}`),
    ...(all.length > named.length ? [`  and ${all.length - named.length} more`] : []),
    ...(commands.size > 0
      ? ['An admin can allow it:', ...[...commands].map((command) => `  ${command}`)]
      : []),
  ];
  // A line break in a user's text could forge a line of advice.
  const message = lines.map((line) => line.replace(/\p{Cc}/gu, ' ')).join('\n');
  throw new SkeinError('denied', 'needs-allowance', message);
}
