// Sums HAProxy's rows of backends for each service. Pure.
import type { ServiceCounters } from './api.ts';
import type { StatRow } from './command_socket.ts';
import type { Layout } from './config.ts';
import { serviceOf, type Wanted } from './wanted.ts';

const CLASSES = ['1xx', '2xx', '3xx', '4xx', '5xx', 'other'];

/** A port that has lost its route still counts for its service, because a counter must not fall. */
export function serviceCounters(
  rows: readonly StatRow[],
  wanted: Wanted,
  { owners }: Layout,
): readonly ServiceCounters[] {
  const names = new Map(
    [...wanted.backends].map(([owner, { serviceName }]) => [serviceOf(owner), serviceName]),
  );
  const services = new Map([...owners].map(([owner, backend]) => [backend, names.get(serviceOf(owner))]));
  const groups = new Map<string, readonly StatRow[]>();
  for (const row of rows) {
    const name = services.get(row('pxname'));
    if (name !== undefined) {
      groups.set(name, [...(groups.get(name) ?? []), row]);
    }
  }
  return [...groups].map(([name, group]) => sumOf(name, group));
}

function sumOf(serviceName: string, rows: readonly StatRow[]): ServiceCounters {
  const sum = (column: string) => rows.reduce((total, row) => total + Number(row(column)), 0);
  const weightedMs = rows.reduce((total, row) => total + Number(row('rtime')) * Number(row('stot')), 0);
  return {
    serviceName,
    responses: Object.fromEntries(CLASSES.map((name) => [name, sum(`hrsp_${name}`)])),
    errors: sum('econ') + sum('eresp'),
    retries: sum('wretr') + sum('wredis'),
    inFlight: sum('scur'),
    responseMs: weightedMs / Math.max(sum('stot'), 1),
  };
}
