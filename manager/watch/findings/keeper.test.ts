// The list on a real store, with a virtual clock and nodes in memory.
import { expect, it } from 'vitest';
import type { FindingList } from '../../../shared/api/findings.ts';
import type { NodeFacts } from '../../../shared/doctor/facts.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import type { Node } from '../../../shared/model/node.ts';
import { findingList } from '../../../shared/wire/calls/findings.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { cluster, node, service } from '../../../test/support/objects.ts';
import { soundFacts } from '../../../test/support/sound_facts.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { VolumePlaces } from '../../store/volume_places.ts';
import type { FactsQuestion } from './ask_facts.ts';
import { ofAnyLeader } from './earlier_leader.ts';
import { FindingKeeper, type FindingKeeperDependencies } from './keeper.ts';

const CONTEXT = { peer: { kind: 'local' }, signal: new AbortController().signal } as const;
const FULL = { disk: soundFacts(0, 0).disk };
const SHORT = 'critical: node h2 is short of disk space';
const NOT_SERVED = new SkeinError('not-implemented', 'method-not-served', 'no such call');

function upToDate(over: Parameters<typeof node>[0]): Node {
  const { description, ...rest } = node(over);
  return {
    ...rest,
    ...(description && {
      description: { ...description, engine: { ...description.engine, plugins: FEATURE_PLUGINS } },
    }),
  };
}

function aboutNodes({ Findings }: FindingList): readonly string[] {
  return Findings.filter(({ Subject }) => Subject.Kind === 'node').map(
    (one) => `${one.Severity}: ${one.Title}`,
  );
}

async function scene(h2 = upToDate({ id: 'h2' })) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create('cluster', cluster());
    tx.create('node', upToDate({ id: 'h1', role: 'manager' }));
    tx.create('node', h2);
  });
  const world = {
    factsOfH2: (_question: FactsQuestion): Partial<NodeFacts> => ({}),
    answerMs: 0,
    questions: [] as string[],
    storeReads: 0,
  };
  const dependencies: FindingKeeperDependencies = {
    store,
    clock,
    volumes: new VolumePlaces(),
    findImage: async () => ({ claims: [] }),
    loneImages: async () => {
      world.storeReads += 1;
      return [];
    },
    askFacts: async (nodeId, question, signal) => {
      if (nodeId !== 'h2') {
        return soundFacts(clock.now());
      }
      world.questions.push(question.skipsLinks ? 'facts' : 'links');
      const facts = { ...soundFacts(clock.now()), ...world.factsOfH2(question) };
      await clock.sleep(world.answerMs, signal);
      return facts;
    },
  };
  const keeper = new FindingKeeper(dependencies);
  const within = async <T>(seconds: number, call: Promise<T>): Promise<T> => {
    await clock.advance(0);
    await clock.advance(seconds * 1_000);
    return call;
  };
  return {
    clock,
    store,
    world,
    keeper,
    dependencies,
    within,
    list: async () => aboutNodes(await within(2, keeper.list(CONTEXT))),
    examine: () => keeper.examine({ askerId: 'h1' }, CONTEXT),
  };
}

it('the first reader gets the faults of the nodes, and leaves no timer behind', async () => {
  const { clock, world, list } = await scene();
  world.factsOfH2 = () => FULL;
  expect(await list()).toEqual([SHORT]);
  expect(clock.timers).toBe(0);
});

it('many readers cost one read of the store and one question to each node', async () => {
  const { world, keeper, within, list } = await scene();
  await within(2, Promise.all(Array.from({ length: 8 }, () => keeper.list(CONTEXT))));
  await list();
  expect([world.storeReads, world.questions]).toEqual([1, ['links']]);
});

it('a change of the store is in the next list', async () => {
  const { store, list } = await scene();
  expect(await list()).toEqual([]);
  await store.update((tx) => {
    const h2 = tx.get('node', 'h2') ?? expect.unreachable();
    tx.update('node', { ...h2, status: { ...h2.status, state: 'down' } });
  });
  expect(await list()).toContain('critical: node h2 does not answer');
});

it('a node that hangs delays no reader, and does not pass for sound by an old answer', async () => {
  const { clock, world, list } = await scene();
  expect(await list()).toEqual([]);
  await clock.advance(3_600_000);
  world.answerMs = 1e9;
  expect(await list()).toEqual(['note: node h2 was not examined']);
  await clock.advance(15_000);
  expect(await list()).toEqual(['warning: node h2 was not examined']);
});

it('a note about the links stays while they are not tested', async () => {
  const { clock, world, list } = await scene();
  world.factsOfH2 = ({ skipsLinks }) => ({ networkNotes: skipsLinks ? [] : ['a small MTU'] });
  const first = await list();
  await clock.advance(20_000);
  expect([first.length, await list(), world.questions]).toEqual([1, first, ['links', 'facts']]);
});

it('the doctor sees a repair at once, and the late answer to an earlier question does not undo it', async () => {
  const { clock, world, within, list, examine } = await scene();
  world.factsOfH2 = () => FULL;
  world.answerMs = 10_000;
  await list();
  world.factsOfH2 = () => ({});
  world.answerMs = 0;
  expect(aboutNodes(await within(1, examine()))).toEqual([]);
  await clock.advance(10_000);
  expect(await list()).toEqual([]);
});

it('doctors that come during a round share the next one', async () => {
  const { world, within, examine } = await scene();
  world.factsOfH2 = () => FULL;
  world.answerMs = 5_000;
  const first = examine();
  await within(1, Promise.resolve());
  world.factsOfH2 = () => ({});
  const lists = await within(10, Promise.all([first, examine(), examine(), examine()]));
  expect(lists.map(aboutNodes)).toEqual([[SHORT], [], [], []]);
  expect(world.questions).toEqual(['links', 'links']);
});

it('a leader that steps down during a round gives no list', async () => {
  const { world, keeper, within, examine } = await scene();
  world.answerMs = 5_000;
  const refused = expect(examine()).rejects.toMatchObject({ code: 'leader-moved' });
  await within(1, Promise.resolve());
  await keeper.stop();
  await within(1, refused);
});

it('a drained node is asked for the images of the services', async () => {
  const h2 = upToDate({ id: 'h2' });
  const { store, world, list } = await scene({ ...h2, spec: { ...h2.spec, availability: 'drain' } });
  await store.update((tx) => tx.create('service', service({ id: 'web' })));
  world.factsOfH2 = ({ images }) => ({ missingImages: [...images.keys()] });
  expect(await list()).toEqual(['warning: node h2 lacks images']);
});

it('a node of an early release that refuses the question is only a note', async () => {
  const { world, list } = await scene(node({ id: 'h2' }));
  world.factsOfH2 = () => {
    throw new SkeinError('conflict', 'node-refused', 'page not found');
  };
  expect(await list()).toEqual(['note: node h2 was not examined']);
});

it('under a leader without a list, the manager that is asked makes the same one', async () => {
  const { world, dependencies, within, examine } = await scene();
  world.factsOfH2 = () => FULL;
  const refuse = () => Promise.reject(NOT_SERVED);
  const service = ofAnyLeader({
    leader: { list: refuse, examine: refuse },
    own: new FindingKeeper({ ...dependencies, leader: { listData: refuse, listMirrors: refuse } }),
    readBarrier: async () => undefined,
  });
  const list = await within(1, service.examine({ askerId: 'h1' }, CONTEXT));
  expect(aboutNodes(list)).toEqual([SHORT]);
  expect(list).toEqual(await within(1, examine()));
});

it('a list reaches another manager unchanged', async () => {
  const { world, within, examine } = await scene();
  world.factsOfH2 = () => FULL;
  const { Findings, ...rest } = await within(1, examine());
  const list = {
    ...rest,
    Findings: [...Findings, ...Findings.map((one) => ({ ...one, Otherwise: ['true'] }))],
  };
  expect(findingList.decode(findingList.encode(list))).toEqual(list);
});
