// Forwards calls to the leader. It wraps a service, so that a manager that does not lead asks the leader.
import type { CallContext } from '../protocol/peer.ts';
import { leaderMoved, noLeader } from './errors.ts';
import type { MethodTable } from './method.ts';
import { answersMany, methodEntries } from './method_entries.ts';

/** Where the leader is at this moment. The service of `elsewhere` must forward the peer (`ClientOptions`). */
export type LeaderRoute<Service> =
  | { readonly kind: 'here' }
  | { readonly kind: 'elsewhere'; readonly address: string; readonly service: Service }
  | { readonly kind: 'none' };

/**
 * Returns a service that the leader carries out. Throws `no-leader`. Throws `leader-moved` for a call that was
 * forwarded already, so that two managers with old information never send a call back and forth.
 */
export function toLeader<Service extends object>(
  table: MethodTable<Service>,
  local: Service,
  route: () => LeaderRoute<Service>,
): Service {
  const functions: Record<string, unknown> = {};
  for (const entry of methodEntries(table)) {
    functions[entry.name] = answersMany(entry.method)
      ? async function* (...args: readonly unknown[]) {
          yield* invoke(choose(local, route(), args), entry.name, args) as AsyncIterable<unknown>;
        }
      : async (...args: readonly unknown[]) => invoke(choose(local, route(), args), entry.name, args);
  }
  return functions as Service;
}

function choose<Service>(local: Service, route: LeaderRoute<Service>, args: readonly unknown[]): Service {
  if (route.kind === 'here') {
    return local;
  }
  const context = args.at(-1) as CallContext;
  if (context.forwarded === true) {
    throw leaderMoved(route.kind === 'elsewhere' ? route.address : '');
  }
  if (route.kind === 'none') {
    throw noLeader();
  }
  return route.service;
}

function invoke<Service>(service: Service, name: string, args: readonly unknown[]): unknown {
  const functions = service as Record<string, (...args: readonly unknown[]) => unknown>;
  return functions[name]?.(...args);
}
