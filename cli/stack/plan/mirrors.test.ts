import { expect, it } from 'vitest';
import type { DataCopy } from '../../client/cluster_data.ts';
import { EMPTY, wantedOf } from '../test/project_bed.ts';
import { makePlan } from './plan.ts';
import { planLines } from './text.ts';

const GIB = 2 ** 30;

function home(Name: string, gib?: number, IsLabelled = true): DataCopy {
  const copy = { Name, Type: 'volume', NodeID: 'n1', Hostname: 'h1', NodeState: 'active', State: 'home' };
  const facts = { ID: 'm', State: 'current', LeftBytes: 0, IsLabelled } as const;
  const mirror = gib !== undefined && { Mirror: { ...facts, SizeBytes: gib * GIB } };
  return { ...copy, Bytes: -1, Users: ['s_db'], Replicas: [], ...mirror };
}

async function mirrorLines(sizes: Readonly<Record<string, string>>, copies: readonly DataCopy[]) {
  const volumes = Object.entries(sizes).map(([name, size]) => [
    name,
    size ? { labels: { 'skein.mirror': size } } : {},
  ]);
  const db = { volumes: Object.keys(sizes).map((name) => `${name}:/${name}`) };
  const cluster = { ...EMPTY, copies };
  const wanted = await wantedOf({ db }, { top: { volumes: Object.fromEntries(volumes) }, cluster });
  const lines = planLines(makePlan(wanted, cluster, { prune: false }), 200);
  return lines.includes('Mirrors:') ? lines.slice(lines.indexOf('Mirrors:') + 1).join('\n') : '';
}

it.each<[Record<string, string>, readonly DataCopy[], RegExp]>([
  [{ a: '2g' }, [], /s_a: gets a mirror of 2GiB on a second node$/],
  [{ a: '2g' }, [home('s_a')], /gets a mirror of 2GiB.*stop again/],
  [{ a: '3g' }, [home('s_a', 2)], /grows from 2GiB to 3GiB$/],
  [{ a: '1g' }, [home('s_a', 2)], /keeps its 2GiB/],
  [{ a: '' }, [home('s_a', 2)], /mirror ends.*stop again/],
  [{ a: '1g', b: '2g' }, [home('s_a', 2), home('s_b', 2)], /grows from 2GiB to 3GiB/],
  [{ a: '1g', b: '1g' }, [home('s_a', 2), home('s_b', 2)], /^$/],
  [{ a: '2g', b: '' }, [home('s_a', 2), home('s_b', 2)], /^$/],
  [{ a: '' }, [home('s_a', 2, false)], /^$/],
  [{ a: '' }, [home('s_a')], /^$/],
])('the plan says what the labels %j do to the mirror (case %#)', async (sizes, copies, expected) => {
  expect(await mirrorLines(sizes, copies)).toMatch(expected);
});
