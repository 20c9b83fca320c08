// Codecs of the calls on stacks.
import type {
  GetStackRequest,
  NewRelease,
  RemoveStackRequest,
  StackView,
  SubmitRolloutRequest,
  SubmittedRollout,
} from '../../protocol/stacks.ts';
import { decodeBytes, integer, required } from '../fields.ts';
import type { NewRelease__Output } from '../generated/skein/v1/NewRelease.ts';
import type { StackView__Output } from '../generated/skein/v1/StackView.ts';
import { messages } from '../messages.ts';
import { decodeRollout, decodeWish, encodeRollout, encodeWish } from '../objects/rollout.ts';
import { decodeOrigin, decodeRelease, encodeRelease } from '../objects/stack.ts';
import { bytesCodec, type Encoded } from '../schema.ts';

function encodeView(view: StackView): Encoded<StackView__Output> {
  return { ...view, releases: view.releases.map(encodeRelease) };
}

function decodeView({ name, operationId, isBusy, isBehind, releases }: StackView__Output): StackView {
  return { name, operationId, isBusy, isBehind, releases: releases.map(decodeRelease) };
}

function decodeNewRelease(wire: NewRelease__Output): NewRelease {
  return {
    cause: wire.cause,
    changes: wire.changes,
    origin: decodeOrigin(wire.origin),
    images: wire.images,
    specs: decodeBytes(wire.specs),
    foundSpecs: decodeBytes(wire.foundSpecs),
    after: wire.after,
    dropped: wire.dropped,
  };
}

export const stackView = bytesCodec(messages.message('StackView'), encodeView, decodeView);

export const stackList = bytesCodec(
  messages.message('StackList'),
  (views: readonly StackView[]) => ({ stacks: views.map(encodeView) }),
  ({ stacks }): readonly StackView[] => stacks.map(decodeView),
);

export const getStackRequest = bytesCodec(
  messages.message('GetStackRequest'),
  ({ name, isAwaited, place, waitedMs, isLeaving }: GetStackRequest) => ({
    name,
    isAwaited,
    place,
    waitedMs,
    isLeaving,
  }),
  ({ name, isAwaited, place, waitedMs, isLeaving }): GetStackRequest => ({
    name,
    isAwaited,
    place,
    waitedMs,
    isLeaving,
  }),
);

export const submitRolloutRequest = bytesCodec(
  messages.message('SubmitRolloutRequest'),
  (request: SubmitRolloutRequest) => ({
    ...request,
    release: request.release,
    wish: encodeWish(request.wish),
  }),
  (wire): SubmitRolloutRequest => ({
    stack: wire.stack,
    author: wire.author,
    ...(wire.release ? { release: decodeNewRelease(wire.release) } : {}),
    wish: decodeWish(required(wire.wish, 'SubmitRolloutRequest.wish')),
    timeoutMs: integer(wire.timeoutMs, 'SubmitRolloutRequest.timeoutMs'),
    commits: wire.commits,
  }),
);

export const submittedRollout = bytesCodec(
  messages.message('SubmittedRollout'),
  ({ operationId, release }: SubmittedRollout) => ({ operationId, release }),
  ({ operationId, release }): SubmittedRollout => ({ operationId, release }),
);

export const rollout = bytesCodec(messages.message('Rollout'), encodeRollout, decodeRollout);

export const removeStackRequest = bytesCodec(
  messages.message('RemoveStackRequest'),
  ({ name, author, isUnderWay }: RemoveStackRequest) => ({ name, author, isUnderWay }),
  ({ name, author, isUnderWay }): RemoveStackRequest => ({ name, author, isUnderWay }),
);
