// Real applications live through overlapping steps and faults, and five judges watch from outside.
// docs/design/soak.md has the method and the variables.
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { errorMessage } from '../../shared/errors.ts';
import { GITEA } from './soak/applications/gitea.ts';
import { MEDIAWIKI } from './soak/applications/mediawiki.ts';
import { judgeRestore } from './soak/judges/restore.ts';
import { judgeAllClears } from './soak/judges/truth.ts';
import { judgeTwin } from './soak/judges/twin.ts';
import { judgeEntries } from './soak/judges/visitor.ts';
import { noteLevels } from './soak/levels.ts';
import { Pairs } from './soak/pairs.ts';
import { drawnScript, parseRounds, roundText, STEPS, typedScript } from './soak/plan.ts';
import { Rounds } from './soak/round.ts';
import { setScene } from './soak/scene.ts';
import { World } from './soak/world.ts';
import { labName, projectRoot } from './support/lab.ts';
import { hasSshd } from './support/sshd.ts';
import { buildRelease, hasCommit, releaseFolder } from './upgrade/build.ts';

const LAST_RELEASE = 'b123ec6b';
const FOLDER = '/var/cache/skein-test/soak';
/** The usual run's. They are typed, so that it tries the same in each run. */
const SHORT_ROUNDS = `upgrade a node + change a login, back up + upgrade a node, upgrade a node + move,
  deploy + rotate the root + prune + back up, kill the leader + restore`;
const MINUTE_MS = 60_000;

const { SKEIN_LONG_TESTS, SKEIN_SEEDS = '1', SKEIN_SOAK_MINUTES = '30', SKEIN_SOAK_ROUNDS } = process.env;
const isLong = SKEIN_LONG_TESTS === '1';
const applications = isLong ? [GITEA, MEDIAWIKI] : [GITEA];
const seeds = SKEIN_SEEDS.split(',').map(Number);
const minutes = Number(SKEIN_SOAK_MINUTES);
if (![...seeds, minutes].every((number) => Number.isInteger(number) && number > 0)) {
  throw new Error(
    'SKEIN_SEEDS takes whole numbers with commas between them, and SKEIN_SOAK_MINUTES takes one',
  );
}
const typedText = SKEIN_SOAK_ROUNDS ?? (isLong ? undefined : SHORT_ROUNDS);
const typedRounds = typedText === undefined ? undefined : parseRounds(typedText);
/** Only ends a run that hangs. The scene, the last round and the twin come on top of the minutes. */
const timeout = (minutes + 60) * MINUTE_MS;

async function playRounds(world: World, evidence: string): Promise<void> {
  const pairs = new Pairs(STEPS, join(FOLDER, 'pairs.txt'));
  const rounds = new Rounds(world);
  const beganMs = Date.now();
  const endMs = beganMs + minutes * MINUTE_MS;
  await world.noteHomes();
  for (let played = 0; Date.now() < endMs && played !== typedRounds?.length; played += 1) {
    await noteLevels(join(evidence, 'levels.tsv'), played, beganMs);
    world.transcript.note(`== round ${played + 1}`);
    const typed = typedRounds?.[played];
    for (const pair of await rounds.play(
      typed === undefined ? drawnScript(world, pairs, rounds.taken) : typedScript(typed),
    )) {
      pairs.noteMet(pair);
    }
  }
  world.transcript.note(`== the end. ${pairs}`);
}

async function live(world: World, evidence: string): Promise<void> {
  // A person who types the rounds gets the old release only by beginning with its upgrade.
  const isOld = typedRounds === undefined || roundText(typedRounds[0] ?? []).includes('upgrade a node');
  await setScene(world, isOld ? releaseFolder(LAST_RELEASE) : projectRoot);
  const leaving = new AbortController();
  const visits = world.visitors.map((visitor) => visitor.keepVisiting(leaving.signal));
  try {
    await playRounds(world, evidence);
    await judgeEntries(world, 'all');
    for (const writer of world.writers) {
      await judgeRestore(world, writer);
    }
    await judgeAllClears(world);
  } finally {
    leaving.abort();
    await Promise.all(visits);
  }
  await judgeTwin(world);
}

const missingArchives = applications
  .flatMap(({ images }) => [...images(12), ...(isLong ? images(13) : [])])
  .filter(({ archive }) => !existsSync(archive))
  .map(({ archive }) => archive);
const canRun = hasCommit(LAST_RELEASE) && (isLong || (missingArchives.length === 0 && hasSshd));

describe.runIf(canRun)('the soak', { timeout }, () => {
  test.for(seeds)('finds no fault with seed %i', async (seed, { onTestFinished }) => {
    expect(missingArchives, 'run deploy/soak-images.sh first').toEqual([]);
    await buildRelease(LAST_RELEASE);
    const evidence = join(FOLDER, isLong ? `seed-${seed}` : 'short');
    // A run that was killed has left its disks here.
    const scratch = `/var/tmp/skt-soak-${labName}`;
    for (const folder of [evidence, scratch]) {
      await rm(folder, { recursive: true, force: true });
      await mkdir(folder, { recursive: true, mode: 0o700 });
    }
    const world = new World(seed, applications, scratch, evidence);
    onTestFinished(async () => {
      world.channel.close();
      world.terminal.ci.close();
      await world.machines.end();
      await rm(world.scratch, { recursive: true, force: true });
    });
    await world.machines.end();
    await live(world, evidence).catch((error) =>
      world.transcript.complain('operator', `the run cannot go on: ${errorMessage(error)}`),
    );
    expect(world.transcript.complaints, `${evidence} has the transcript and the daemons' logs`).toEqual([]);
  });
});
