// Judges the releases of stacks, and updates outside of them. A failed one is a fault until a later one is good, or the
// stack or service is removed. Pure.
import { STACK_LABEL } from '../model/dependency.ts';
import type { Service } from '../model/service.ts';
import type { Release } from '../model/stack.ts';
import { shellWord } from '../text.ts';
import type { Finding } from './finding.ts';
import type { JudgedService } from './service_checks.ts';

/** False for a release that says nothing about the one before it. */
function hasOutcome({ state }: Release): boolean {
  return state !== 'deploying' && state !== 'interrupted';
}

/**
 * Gives all findings of a failed update one way out. After a failed release that is never the rollback of one service,
 * because the stack would then run a mix of two releases.
 */
export function withWayBack(
  judged: readonly JudgedService[],
  releases: readonly Release[],
): readonly JudgedService[] {
  const failed = new Set(failedReleases(releases).map(({ stack }) => stack));
  const canGoBack = stacksToRollBack(releases);
  return judged.map((one) => {
    const { spec, updateStatus } = one.service;
    const stack = spec.labels[STACK_LABEL] ?? '';
    const advising = (command: string, ...kinds: readonly Finding['kind'][]) =>
      one.findings.map((finding) => (kinds.includes(finding.kind) ? { ...finding, command } : finding));
    const goingBack = (wayBack: string) => ({
      ...one,
      wayBack,
      findings: advising(wayBack, 'update-failed', 'service-fault'),
    });
    if (!failed.has(stack)) {
      const hasFailed = updateStatus?.state === 'paused' && !updateStatus.awaitsPromotion;
      return hasFailed ? goingBack(`skein service rollback ${shellWord(spec.name)}`) : one;
    }
    if (!canGoBack.has(stack)) {
      return { ...one, findings: advising(`skein stack logs ${shellWord(stack)}`, 'update-failed') };
    }
    // A deploy that runs out of time leaves the update going on.
    const isHalfWay = updateStatus?.state === 'paused' || updateStatus?.state === 'updating';
    return isHalfWay ? goingBack(stackRollback(stack)) : one;
  });
}

function stackRollback(stack: string): string {
  return `skein stack rollback ${shellWord(stack)}`;
}

/**
 * @param releases those of each stack are in the order of their numbers, newest first
 * @param judged as `withWayBack` gives them
 */
export function checkStacks(
  releases: readonly Release[],
  judged: readonly JudgedService[],
): readonly Finding[] {
  const canGoBack = stacksToRollBack(releases);
  const waysBack = new Set(judged.map(({ wayBack }) => wayBack));
  return failedReleases(releases).map(({ stack, number, author, changes }) => {
    const name = shellWord(stack);
    // After a first release the stack may have no service left, and then only its logs tell why.
    const [wayOut, view] = canGoBack.has(stack) ? ['rollback', 'ps --no-trunc'] : ['rm', 'logs'];
    return {
      severity: 'warning',
      kind: 'deploy-failed',
      check: 'stacks',
      node: '',
      subject: { kind: 'stack', name: stack },
      problem: `Release ${number} of ${stack}${author && ` by ${author}`} has failed${changes && ` (${changes})`}. Mend it and deploy again, or run \`skein stack ${wayOut} ${name}\`.`,
      command: waysBack.has(stackRollback(stack)) ? stackRollback(stack) : `skein stack ${view} ${name}`,
    };
  });
}

/** The stacks whose last release has failed, and that have a good one before it. */
function stacksToRollBack(releases: readonly Release[]): ReadonlySet<string> {
  const good = releases.filter((release) => hasOutcome(release) && release.state !== 'failed');
  const haveWorked = new Set(good.map(({ stack }) => stack));
  return new Set(
    failedReleases(releases)
      .map(({ stack }) => stack)
      .filter((stack) => haveWorked.has(stack)),
  );
}

function failedReleases(releases: readonly Release[]): readonly Release[] {
  const oldestFirst = releases.filter(hasOutcome).reverse();
  const newest = new Map(oldestFirst.map((release) => [release.stack, release]));
  return [...newest.values()].filter(({ state }) => state === 'failed');
}

/** The updates that the managers have rolled back. A release that was open then, or came later, speaks for its services. */
export function checkFailedUpdates(
  services: readonly Service[],
  releases: readonly Release[],
): readonly Finding[] {
  const judgedUntil = new Map<string, number>();
  for (const { stack, state, meta } of releases) {
    const until = state === 'deploying' ? Infinity : meta.updatedAt;
    judgedUntil.set(stack, Math.max(until, judgedUntil.get(stack) ?? 0));
  }
  // Only a rollback that a person has asked for leaves a previous spec.
  const hasFailed = ({ spec, previousSpec, updateStatus }: Service) =>
    updateStatus?.state === 'rollback_completed' &&
    previousSpec === undefined &&
    (updateStatus.startedAt ?? 0) > (judgedUntil.get(spec.labels[STACK_LABEL] ?? '') ?? 0);
  return services.filter(hasFailed).map(({ spec: { name } }) => ({
    kind: 'update-failed',
    severity: 'warning',
    check: 'services',
    node: '',
    subject: { kind: 'service', name },
    aspect: 'update',
    problem: `The last update of ${name} has failed, and was rolled back. This warning ends with its next update.`,
    command: `skein service ps --no-trunc ${shellWord(name)}`,
  }));
}
