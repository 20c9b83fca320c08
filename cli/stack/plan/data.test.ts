import { expect, it } from 'vitest';
import type { DataCopy } from '../../client/cluster_data.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { makePlan, type PlanOptions } from './plan.ts';

const LEFT: DataCopy = {
  Name: 's_old',
  Type: 'volume',
  NodeID: 'n3',
  Hostname: 'h3',
  NodeState: 'active',
  State: 'left',
  Bytes: -1,
  Users: [],
  Replicas: [],
};
const top = { volumes: { old: {}, new: {}, slot: { name: 's_{{.Task.Slot}}' } } };
const constrained = (constraint: string) => ({ deploy: { placement: { constraints: [constraint] } } });

/** The service goes from the volume `new` back to `old`. */
async function warningsOf(db: object, copies: readonly DataCopy[], options: Partial<PlanOptions> = {}) {
  const cluster = { ...deployed(await wantedOf({ db: { volumes: ['new:/db'] } }, { top })), copies };
  const wanted = await wantedOf({ db: { volumes: ['old:/db'], ...db } }, { top, cluster });
  const { warnings } = makePlan(wanted, cluster, { prune: false, ...options });
  return warnings.filter((text) => text.includes('start empty'));
}

it.each([
  ['a deploy', {}],
  ['a rollback', { rollbackTo: 1 }],
])('%s onto a released volume warns, and names the command for its copy', async (_, options) => {
  expect(await warningsOf({}, [LEFT], options)).toEqual([
    's_db may start empty, because volume s_old has no home, and its copy on h3 was left behind. To go on with that copy, run `skein volume use --node h3 s_old`',
  ]);
});

it.each<[string, object, DataCopy]>([
  ['on a node that is down', {}, { ...LEFT, NodeState: 'down' }],
  ['on a node that no constraint asks for', constrained('node.hostname == h4'), LEFT],
  ['of one replica', { volumes: ['slot:/db'], scale: 2 }, { ...LEFT, Name: 's_2' }],
])('warns of a left copy %s', async (_, db, copy) => {
  expect(await warningsOf(db, [copy])).toEqual([expect.stringContaining(`--node h3 ${copy.Name}`)]);
});

it.each([
  ['without a constraint', {}],
  [
    'also if a constraint names it, because a new host may have that name',
    constrained('node.hostname == h3'),
  ],
])('warns of a copy on a removed node %s', async (_, db) => {
  expect(await warningsOf(db, [{ ...LEFT, NodeState: 'removed' }])).toEqual([
    's_db may start empty, because volume s_old has no home, and its copy on h3 was given up with that node',
  ]);
});

it.each<[string, object, readonly DataCopy[]]>([
  ['the volume has a home, as after a move', {}, [LEFT, { ...LEFT, Hostname: 'h4', State: 'home' }]],
  ['it has another name', {}, [{ ...LEFT, Name: 's_other' }]],
  ['a constraint leads the task to it', constrained('node.hostname == h3'), [LEFT]],
  ['the service only reads', { volumes: ['old:/db:ro'] }, [LEFT]],
  ['each node has its own copy', { scale: 2 }, [LEFT]],
  ['the service stays as it is', { volumes: ['new:/db'] }, [{ ...LEFT, Name: 's_new' }]],
])('does not warn of a left copy if %s', async (_, db, copies) => {
  expect(await warningsOf(db, copies)).toEqual([]);
});
