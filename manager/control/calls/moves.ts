// The calls that ask for moves: the drain of a node, and the rebalance of a service. The orchestrator carries them out.
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { inSlices } from '../../../shared/async/slices.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { immobility, movesProblem, REBALANCE_LABEL, runningRebalance } from '../../../shared/model/move.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { Rebalance } from '../../../shared/model/service_progress.ts';
import type { Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { beginSwaps } from '../../data/mirrors/begin.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { CallRunner, PlacementAdvisor } from '../call_runner.ts';
import { checkParts, type PartCheck } from '../checks/changed_parts.ts';
import { invalid, notSupported, precondition } from '../errors.ts';
import { resolve } from '../reference.ts';

/** Enough for the longest job that a drain may wait for. */
const MAX_DRAIN_HOURS = 168;

export function rebalanceCheck(view: ReadView): PartCheck<ServiceSpec> {
  return checkParts(
    (spec) =>
      REBALANCE_LABEL in spec.labels
        ? [{ policy: spec.labels[REBALANCE_LABEL], obstacle: immobility(spec) }]
        : [],
    ({ policy, obstacle }) => {
      if (policy !== 'auto') {
        return policy === 'manual' ? undefined : 'invalid rebalance policy: use auto or manual';
      }
      return obstacle === undefined
        ? movesProblem(view.managers(), 'a rebalance')
        : `the service cannot be rebalanced, because ${obstacle}`;
    },
  );
}

export class MoveCalls {
  private readonly calls: CallRunner;
  private readonly advisor: PlacementAdvisor;

  constructor(calls: CallRunner, advisor: PlacementAdvisor) {
    this.calls = calls;
    this.advisor = advisor;
  }

  async drain(
    { ref, withinMs }: Reference & { readonly withinMs: number },
    context: CallContext,
  ): Promise<Node> {
    return this.calls.writeObject(context, 'node', (tx) => {
      const nodeId = beginDrain(tx, ref, withinMs);
      beginSwaps({ tx, random: this.calls.random }, nodeId);
      return nodeId;
    });
  }

  async rebalance(
    { ref, dryRun }: Reference & { readonly dryRun: boolean },
    context: CallContext,
  ): Promise<Rebalance> {
    const planned = await this.calls.read(context, (view) => {
      const service = resolve(view, 'service', ref);
      this.calls.wardenOf(context, view)?.requireStack(`service ${service.spec.name}`, stackOf(service.spec));
      if (!dryRun) {
        checkRelease(view, 'a rebalance');
      }
      return service;
    });
    const plan = await this.plan(planned, context);
    if (dryRun) {
      return plan;
    }
    return this.calls.write(context, (tx) => {
      const service = resolve(tx, 'service', planned.id);
      checkRelease(tx, 'a rebalance');
      if (service.specVersion !== planned.specVersion) {
        throw precondition(`service ${service.spec.name} was updated meanwhile: try again`);
      }
      const rebalance = { ...plan, moves: runningRebalance(service)?.moves ?? plan.moves };
      tx.update('service', rebalance.moves.length === 0 ? service : { ...service, rebalance });
      return rebalance;
    });
  }

  cancelRebalance({ ref }: Reference, context: CallContext): Promise<void> {
    return this.calls.write(context, (tx) => {
      const service = resolve(tx, 'service', ref);
      const running = runningRebalance(service);
      if (running === undefined) {
        throw precondition(`service ${service.spec.name} is not being rebalanced`);
      }
      tx.update('service', {
        ...service,
        rebalance: { ...running, endedAt: tx.now, error: 'it was cancelled' },
      });
    });
  }

  private async plan(service: Service, { signal }: CallContext): Promise<Rebalance> {
    const { clock, store } = this.calls;
    const moves =
      runningRebalance(service)?.moves ??
      (await inSlices(clock, this.advisor.rebalance(service, store), signal));
    if (typeof moves === 'string') {
      throw precondition(`service ${service.spec.name} cannot be rebalanced, because ${moves}`);
    }
    return { moves, error: '' };
  }
}

export function beginDrain(tx: WriteTransaction, ref: string, withinMs: number): Id {
  if (!(withinMs >= 0 && withinMs <= MAX_DRAIN_HOURS * 3_600_000)) {
    throw invalid(`the deadline of a drain must be between 0s and ${MAX_DRAIN_HOURS}h`);
  }
  const node = resolve(tx, 'node', ref);
  checkRelease(tx, 'a drain in order');
  const draining: Node = {
    ...node,
    spec: { ...node.spec, availability: 'pause' },
    drainDeadline: tx.now + Math.round(withinMs),
  };
  tx.update('node', node.spec.availability === 'drain' ? node : draining);
  return node.id;
}

function checkRelease(view: ReadView, what: string): void {
  const problem = movesProblem(view.managers(), what);
  if (problem !== undefined) {
    throw notSupported(problem);
  }
}
