// Rolls a stack back for the page, with the planner of `skein stack rollback`. A plan's text shows no value of a spec.
import type { RollbackPlan, StackRollback } from '../../shared/api/ui_messages.ts';
import type { Client } from '../client/client.ts';
import { SILENT } from '../stack/model.ts';
import { planLines } from '../stack/plan/text.ts';
import { readCluster, requireRollouts, withForeignData } from '../stack/read_cluster.ts';
import { releasesAmong } from '../stack/releases.ts';
import { rollbackGoal } from '../stack/rollback.ts';
import { checkedPlan, DEFAULT_TIMEOUT_NS } from '../stack/rollout/roll_out.ts';
import { submit } from '../stack/rollout/submit.ts';
import { Refusal } from './refusal.ts';

/** Cells of a line in the dialog. */
const WIDTH = 80;

/** @throws Refusal */
export function readStackRollback({ stack, to, after }: Readonly<Record<string, unknown>>): StackRollback {
  const isNumber = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) > 0;
  if (
    typeof stack !== 'string' ||
    !/^[a-zA-Z0-9][\w.-]{0,63}$/.test(stack) ||
    !isNumber(to) ||
    !isNumber(after)
  ) {
    throw new Refusal(400, 'the request needs the name of a stack and the numbers of two releases');
  }
  return { kind: 'rollback-stack', stack, to, after };
}

export async function showRollback(api: Client, asked: StackRollback): Promise<RollbackPlan> {
  const { plan } = await planned(api, asked);
  return {
    lines: planLines(plan, WIDTH),
    warnings: [...plan.leftData, ...plan.warnings],
    problems: plan.problems,
  };
}

/** @returns the id of the operation */
export async function rollBackStack(api: Client, asked: StackRollback): Promise<string> {
  const submission = await planned(api, asked);
  if (submission.plan.problems.length > 0) {
    throw new Refusal(400, submission.plan.problems.join('\n'));
  }
  const interrupt = { signal: () => new AbortController().signal };
  const submitted = await submit(
    { api, stderr: SILENT, env: {}, interrupt },
    {
      ...submission,
      commits: [],
      timeoutNs: DEFAULT_TIMEOUT_NS,
      withRegistryAuth: false,
      rollsBackOnFailure: false,
      isRollback: true,
    },
  );
  if (submitted === undefined) {
    throw new Refusal(409, `another command changes ${asked.stack}: try again when it has ended`);
  }
  return submitted.OperationID;
}

async function planned(api: Client, { stack, to, after }: StackRollback) {
  const own = await readCluster(api, stack);
  requireRollouts(own.nodes);
  const [last] = releasesAmong(own.data.config);
  if (last?.Release !== after) {
    throw new Refusal(409, `${stack} has changed meanwhile: close this, and look at its history again`);
  }
  const goal = await rollbackGoal(api, own, to, false);
  const cluster = await withForeignData(api, own, goal.wanted);
  const plan = await checkedPlan({ api }, cluster, goal, last, false);
  return { plan, cluster, own, cause: goal.cause, origin: goal.origin ?? {} };
}
