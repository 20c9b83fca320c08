// PostgreSQL on a mirror, under writing clients, through seeded faults. No acknowledged row may be lost, and no person helps.
// By itself it has two faults. SKEIN_LONG_TESTS=1 has 100, SKEIN_STEPS another number, and SKEIN_SEEDS another seed.
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { randomInt, seededRandom } from '../../shared/random.ts';
import { useCluster } from '../cluster/support/cluster.ts';
import { FAULTS, type Fault } from './mirror/faults.ts';
import { canMirror, MirrorScene, STEP_MS } from './mirror/scene.ts';

const { SKEIN_LONG_TESTS, SKEIN_SEEDS = '1', SKEIN_STEPS = '100' } = process.env;
const random = seededRandom(Number(SKEIN_SEEDS));

/** Each kind comes once before any comes again. */
function drawn(count: number): readonly Fault[] {
  const faults: Fault[] = [];
  for (let left: Fault[] = []; faults.length < count; ) {
    left = left.length > 0 ? left : (Object.keys(FAULTS) as Fault[]);
    faults.push(...left.splice(randomInt(random, 0, left.length - 1), 1));
  }
  return faults;
}

const history: readonly Fault[] =
  SKEIN_LONG_TESTS === '1' ? drawn(Number(SKEIN_STEPS)) : ['the home is cut off', 'the home loses power'];

describe.runIf(canMirror)(`a mirrored database, seed ${SKEIN_SEEDS}`, { timeout: STEP_MS }, () => {
  const scene = new MirrorScene(useCluster({ managers: 3 }));
  beforeAll(() => scene.open(), STEP_MS);
  afterAll(async () => {
    await scene.writers.stop();
    process.stdout.write(`${scene.writers.acknowledged.length} rows were acknowledged\n`);
  });

  test.for(history.map((fault, index) => [index + 1, fault] as const))('%i: %s', async ([, fault]) => {
    const before = await scene.atRest();
    const { Home: home, Mirror: mirror } = before;
    const third = scene.cluster.hosts.find((host) => host !== home && host !== mirror) ?? home;
    await delay(randomInt(random, 0, 1_000));
    await FAULTS[fault]({ scene, random, before, home, mirror, third });
    await scene.atRest();
  });
});
