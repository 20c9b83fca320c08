// PostgreSQL on a mirror, under writing clients, through seeded faults. No acknowledged row may be lost, and no person helps.
// The machines run systemd. Each kind of fault comes once. SKEIN_STEPS sets another number of faults, and SKEIN_SEEDS another seed.
// Even seeds have Debian 13's kernel.
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { randomInt, seededRandom } from '../../shared/random.ts';
import { HAS_TOOLS, KEYS_FILE, REST_TARGET, useBackupBed } from '../cluster/backups/bed.ts';
import { FAULTS, type Fault } from './mirror/faults.ts';
import { canMirror, MirrorScene } from './mirror/scene.ts';
import { STEP_MS, skeinOn, useMixedLab } from './support/mixed_lab.ts';

const { SKEIN_SEEDS = '1', SKEIN_STEPS = Object.keys(FAULTS).length } = process.env;
const random = seededRandom(Number(SKEIN_SEEDS));

/** Each kind comes once before any comes again. */
function drawn(count: number): readonly Fault[] {
  const faults: Fault[] = [];
  for (let left: Fault[] = []; faults.length < count;) {
    left = left.length > 0 ? left : (Object.keys(FAULTS) as Fault[]);
    faults.push(...left.splice(randomInt(random, 0, left.length - 1), 1));
  }
  return faults;
}

const history = drawn(Number(SKEIN_STEPS));

describe.runIf(canMirror && HAS_TOOLS)(
  `a mirrored database, seed ${SKEIN_SEEDS}`,
  { timeout: STEP_MS },
  () => {
    process.env['SKEIN_LAB_VM_SYSTEMD'] = '1';
    process.env['SKEIN_LAB_VM_NEWER_KERNEL'] = Number(SKEIN_SEEDS) % 2 === 0 ? '1' : '';
    const scene = new MirrorScene(useBackupBed(() => useMixedLab()));
    beforeAll(async () => {
      await scene.open();
      await skeinOn('h1', ['backup', 'set', '--keys-file', KEYS_FILE, REST_TARGET]);
    }, STEP_MS);
    afterAll(async () => {
      await scene.writers.stop();
      process.stdout.write(`${scene.writers.acknowledged.length} rows were acknowledged\n`);
    });

    test.for(history.map((fault, index) => [index + 1, fault] as const))('%i: %s', async ([, fault]) => {
      const before = await scene.atRest();
      const { Home: home, Mirror: mirror } = before;
      const leader = await scene.cluster.leader();
      const witness = leader === 'h1' ? 'h2' : 'h1';
      await delay(randomInt(random, 0, 1_000));
      await FAULTS[fault]({ scene, random, before, home, mirror, leader, witness });
      await scene.atRest();
    });
  },
);
