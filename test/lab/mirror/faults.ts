// The faults that a mirror must outlive without a person. Each ends with all hosts up and all links healed.
import { setTimeout as delay } from 'node:timers/promises';
import { randomInt } from '../../../shared/random.ts';
import { Background } from '../../cluster/support/background.ts';
import { type Host, lab } from '../../cluster/support/lab.ts';
import { HOST_FAULTS } from './host_faults.ts';
import { aloneOn, diskFails, type Faults, otherThan, type Stage, survives } from './stage.ts';

async function dies(stage: Stage, host: Host, ...managers: readonly Host[]): Promise<void> {
  const dead = [host, ...managers];
  await Promise.all(dead.map((one) => lab.kill(one)));
  await survives(stage, otherThan(stage, host));
  await Promise.all(dead.map((one) => lab.boot(one)));
}

async function isCutOff(stage: Stage, host: Host, cut = lab.cut): Promise<void> {
  await stage.scene.cutOff(host, cut);
  await survives(stage, otherThan(stage, host));
  await lab.heal();
}

/** A failed disk gets a full copy, which takes long enough to be hit. */
async function duringCopy(stage: Stage, second: () => Promise<unknown>): Promise<void> {
  await diskFails(stage, stage.mirror);
  await stage.scene.until('the copy runs', ({ State }) => State !== 'alone');
  await delay(randomInt(stage.random, 0, 2_000));
  await second();
}

async function restarts(...hosts: readonly Host[]): Promise<void> {
  await Promise.all(hosts.map((host) => lab.kill(host)));
  await Promise.all(hosts.map((host) => lab.boot(host)));
}

async function blinks({ random, home, mirror }: Stage): Promise<void> {
  await lab.cut(home, mirror);
  await delay(randomInt(random, 2_000, 8_000));
  await lab.heal();
}

const FLUSH_FOR_EVER = `const file = fs.openSync('/var/lib/skein/volumes/shop_data/_data');
const flush = () => fs.fsync(file, flush);
for (let count = 0; count < 4; count += 1) flush();
console.log('flushing');`;

/** DRBD would never end a flush that is under way when the link breaks. No signal could then end the program. */
async function duringFlush(stage: Stage): Promise<void> {
  const flusher = await Background.start(stage.home, ['node', '-e', FLUSH_FOR_EVER], 'flushing');
  try {
    await lab.kill(stage.mirror);
    await aloneOn(stage, stage.home);
  } finally {
    await flusher.end();
  }
  await survives(stage, stage.home);
  await lab.boot(stage.mirror);
}

export const FAULTS = {
  'the home loses power': (stage) => dies(stage, stage.home),
  'the mirror loses power': (stage) => dies(stage, stage.mirror),
  'the home restarts at once': ({ home }) => restarts(home),
  'both lose power': ({ home, mirror }) => restarts(home, mirror),
  'the leader restarts': ({ leader }) => restarts(leader),
  // In a small cluster, these are one host.
  'the leader dies with the home': (stage) => dies(stage, stage.home, stage.leader),
  'the leader dies with the mirror': (stage) => dies(stage, stage.mirror, stage.leader),
  'the home is cut off': (stage) => isCutOff(stage, stage.home),
  'nobody hears the home': (stage) => isCutOff(stage, stage.home, lab.cutOneWay),
  'the mirror is cut off': (stage) => isCutOff(stage, stage.mirror),
  'the home does not hear the mirror': async (stage) => {
    await lab.cutOneWay(stage.mirror, stage.home);
    await stage.scene.until('the link is given up', ({ State }) => State !== 'current');
    await stage.scene.acknowledged();
    await lab.heal();
  },
  'the link breaks for a moment': blinks,
  'the mirror loses power during a flush': duringFlush,
  "the home's disk fails": (stage) => diskFails(stage, stage.home),
  "the mirror's disk fails": (stage) => diskFails(stage, stage.mirror),
  'the home loses power during a copy': (stage) => duringCopy(stage, () => restarts(stage.home)),
  'the mirror loses power during a copy': (stage) => duringCopy(stage, () => restarts(stage.mirror)),
  'the link breaks during a copy': (stage) => duringCopy(stage, () => blinks(stage)),
  ...HOST_FAULTS,
} satisfies Faults;

export type Fault = keyof typeof FAULTS;
