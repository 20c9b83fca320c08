// After each round, the operator reads the doctor and types its advice, until every site answers and nothing is critical.
import { setTimeout as delay } from 'node:timers/promises';
import type { FindingJson } from '../../../shared/api/findings.ts';
import { followAbsent, followAdvice, hasMend, identityOf } from './judges/advice.ts';
import { criticalOf, disagreement, look, type Sight } from './judges/truth.ts';
import type { World } from './world.ts';

const REST_MS = 3000;
/** A person does not act on what ends by itself within this time. */
const PATIENCE_MS = 30_000;
/** While a site is down, a warning may only be its echo. */
const ECHO_MS = 120_000;
/** The doctor may take a start for no outage during five minutes. */
const UNTOLD_MS = 390_000;
/** The doctor has said all that it knows. */
const TOLD_MS = 150_000;
const MAX_ADVICE = 12;

/** If skein's advice leads nowhere, a judge complains, and the operator tries stronger means. */
export async function calmDown(world: World): Promise<void> {
  const sight = await followDoctor(world);
  if (isCalm(sight)) {
    return;
  }
  const problems = sight.findings.map(
    ({ Severity, Problem, Command }) => `${Severity}: ${Problem} [${Command}]`,
  );
  const wrong = disagreement(world, sight);
  world.transcript.complain(
    wrong === '' ? 'advice' : 'truth',
    [wrong || 'no advice helps', ...problems].join('\n'),
  );
  await world.terminal.attempt('skein service ls; skein volume ls --cluster');
  for (const { project } of sight.down) {
    await world.terminal.attempt(`skein stack ps --no-trunc -f desired-state=running ${project.stack}`);
    await project.deploy();
  }
  for (const host of sight.absent) {
    await world.members.joinAgain(host);
    await world.members.tidy();
  }
  if (!isCalm(await followDoctor(world))) {
    throw new Error('the cluster does not calm down');
  }
}

function isCalm(sight: Sight): boolean {
  return sight.down.length === 0 && sight.absent.length === 0 && criticalOf(sight).length === 0;
}

function limitOf(sight: Sight): number {
  return criticalOf(sight).length > 0 ? TOLD_MS : UNTOLD_MS;
}

function patienceOf({ Kind, Severity }: FindingJson, sight: Sight): number {
  const mayBeEcho = Severity !== 'critical' && Kind !== 'deploy-failed' && sight.down.length > 0;
  return mayBeEcho ? ECHO_MS : PATIENCE_MS;
}

async function followDoctor(world: World): Promise<Sight> {
  const firstSeenMs = new Map<string, number>();
  const followed = new Set<string>();
  /** Their advice has failed beside another critical finding. It gets one more try when that has been mended. */
  const putOff = new Set<string>();
  const keyOf = (finding: FindingJson) => `${identityOf(finding)} ${finding.Command}`;
  for (let progressMs = Date.now(); ; await delay(REST_MS)) {
    const sight = await look(world);
    if (await followAbsent(world, sight)) {
      progressMs = Date.now();
      continue;
    }
    // The doctor of 1.2.0 has the faults that this release mends.
    const fresh = sight.findings.filter((one) => world.machines.isUpgraded && !followed.has(keyOf(one)));
    for (const key of fresh.map(keyOf).filter((one) => !firstSeenMs.has(one))) {
      firstSeenMs.set(key, Date.now());
    }
    const isOld = (finding: FindingJson) =>
      Date.now() - (firstSeenMs.get(keyOf(finding)) ?? 0) > patienceOf(finding, sight);
    // What only shows a warning's cause is typed at once, so that it holds up no round.
    const isBlocked = (finding: FindingJson) =>
      putOff.has(keyOf(finding)) &&
      criticalOf(sight).some((one) => !putOff.has(keyOf(one)) && Date.now() - progressMs < ECHO_MS);
    const next = fresh.find(
      (finding) => !isBlocked(finding) && (isOld(finding) || (!hasMend(finding) && isCalm(sight))),
    );
    if (next !== undefined && followed.size < MAX_ADVICE) {
      const hasOther = (seen: Sight) => criticalOf(seen).some((one) => keyOf(one) !== keyOf(next));
      // The other fault may show only while the advice runs.
      const mayFail = async () =>
        !putOff.has(keyOf(next)) && (hasOther(sight) || hasOther(await look(world)));
      ((await followAdvice(world, next, mayFail)) ? followed : putOff).add(keyOf(next));
      progressMs = Date.now();
    } else if ((isCalm(sight) && !fresh.some(hasMend)) || Date.now() - progressMs > limitOf(sight)) {
      return sight;
    }
  }
}
