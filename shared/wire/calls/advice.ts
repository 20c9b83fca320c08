// Codecs of the scheduler's answers to operators.
import type { DryRun, NodeVerdict, TaskExplanation } from '../../protocol/advice.ts';
import { enumCodec, required } from '../fields.ts';
import type { ExplainedState__Output } from '../generated/skein/v1/ExplainedState.ts';
import type { NodeVerdict__Output } from '../generated/skein/v1/NodeVerdict.ts';
import type { ObstacleKind__Output } from '../generated/skein/v1/ObstacleKind.ts';
import type { Verdict__Output } from '../generated/skein/v1/Verdict.ts';
import { messages } from '../messages.ts';
import { bytesCodec, type Encoded } from '../schema.ts';
import { decodeServiceSpec, encodeServiceSpec } from '../objects/service.ts';

const states = enumCodec<ExplainedState__Output, TaskExplanation['state']>()({
  EXPLAINED_STATE_UNSPECIFIED: undefined,
  EXPLAINED_STATE_WAITING: 'waiting',
  EXPLAINED_STATE_PLACED: 'placed',
  EXPLAINED_STATE_ENDED: 'ended',
});

const verdicts = enumCodec<Verdict__Output, NodeVerdict['verdict']>()({
  VERDICT_UNSPECIFIED: undefined,
  VERDICT_CHOSEN: 'chosen',
  VERDICT_POSSIBLE: 'possible',
  VERDICT_REFUSED: 'refused',
});

const obstacles = enumCodec<ObstacleKind__Output, NonNullable<DryRun['obstacleKind']>>()({
  OBSTACLE_KIND_UNSPECIFIED: undefined,
  OBSTACLE_KIND_PASSING: 'passing',
  OBSTACLE_KIND_DATA: 'data',
  OBSTACLE_KIND_NO_ROOM: 'no-room',
  OBSTACLE_KIND_NO_NODE: 'no-node',
});

function encodeVerdict({ nodeId, hostname, verdict, reasons }: NodeVerdict): Encoded<NodeVerdict__Output> {
  return { nodeId, hostname, verdict: verdicts.encode(verdict), reasons: [...reasons] };
}

function decodeVerdict({ nodeId, hostname, verdict, reasons }: NodeVerdict__Output): NodeVerdict {
  return { nodeId, hostname, verdict: verdicts.decode(verdict, 'NodeVerdict.verdict'), reasons };
}

export const taskExplanation = bytesCodec(
  messages.message('TaskExplanation'),
  (explanation: TaskExplanation) => ({
    ...explanation,
    state: states.encode(explanation.state),
    nodes: explanation.nodes.map(encodeVerdict),
  }),
  (wire): TaskExplanation => ({
    taskId: wire.taskId,
    state: states.decode(wire.state, 'TaskExplanation.state'),
    summary: wire.summary,
    nodes: wire.nodes.map(decodeVerdict),
    omittedNodes: wire.omittedNodes,
  }),
);

export const dryRun = bytesCodec(
  messages.message('DryRun'),
  (run: DryRun) => ({
    ...run,
    spec: encodeServiceSpec(run.spec),
    warnings: [...run.warnings],
    nodes: [...run.nodes],
    refusals: run.refusals.map(encodeVerdict),
    notes: [...run.notes],
    rival: run.rival ?? '',
    leftData: [...(run.leftData ?? [])],
    obstacleKind: run.obstacleKind && obstacles.encode(run.obstacleKind),
  }),
  (wire): DryRun => ({
    spec: decodeServiceSpec(required(wire.spec, 'DryRun.spec')),
    warnings: wire.warnings,
    nodes: wire.nodes.map(({ nodeId, hostname, before, stopped, started }) => ({
      nodeId,
      hostname,
      before,
      stopped,
      started,
    })),
    waiting: wire.waiting,
    obstacle: wire.obstacle,
    ...(wire.obstacleKind && { obstacleKind: obstacles.decode(wire.obstacleKind, 'DryRun.obstacleKind') }),
    refusals: wire.refusals.map(decodeVerdict),
    omittedRefusals: wire.omittedRefusals,
    notes: wire.notes,
    ...(wire.rival !== '' && { rival: wire.rival }),
    ...(wire.leftData.length > 0 && {
      leftData: wire.leftData.map(({ text, replaced }) => ({ text, replaced })),
    }),
  }),
);
