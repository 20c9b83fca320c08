// Codecs of a stored stack and of a release.
import type { Release, ReleaseOrigin, Stack } from '../../model/stack.ts';
import { decodeTime, encodeTime, enumCodec, nonEmpty, required } from '../fields.ts';
import type { Release__Output } from '../generated/skein/v1/Release.ts';
import type { ReleaseOrigin__Output } from '../generated/skein/v1/ReleaseOrigin.ts';
import type { ReleaseState__Output } from '../generated/skein/v1/ReleaseState.ts';
import type { Stack__Output } from '../generated/skein/v1/Stack.ts';
import type { Encoded } from '../schema.ts';
import { decodeMeta, encodeMeta } from './meta.ts';
import { decodePlan, encodePlan } from './rollout.ts';

const states = enumCodec<ReleaseState__Output, Release['state']>()({
  RELEASE_STATE_UNSPECIFIED: undefined,
  RELEASE_STATE_DEPLOYING: 'deploying',
  RELEASE_STATE_DEPLOYED: 'deployed',
  RELEASE_STATE_DETACHED: 'detached',
  RELEASE_STATE_FOUND: 'found',
  RELEASE_STATE_FAILED: 'failed',
  RELEASE_STATE_INTERRUPTED: 'interrupted',
});

export function encodeStack(stack: Stack): Encoded<Stack__Output> {
  return {
    id: stack.id,
    meta: encodeMeta(stack.meta),
    operationId: stack.operationId,
    plan: stack.plan && encodePlan(stack.plan),
    removingAtUs: encodeTime(stack.removingAt),
  };
}

export function decodeStack(wire: Stack__Output): Stack {
  return {
    id: nonEmpty(wire.id, 'Stack.id'),
    meta: decodeMeta(wire.meta, 'Stack'),
    operationId: wire.operationId,
    ...(wire.plan ? { plan: decodePlan(wire.plan) } : {}),
    removingAt: decodeTime(wire.removingAtUs, 'Stack.removingAt'),
  };
}

export function encodeRelease(release: Release): Encoded<Release__Output> {
  return {
    ...release,
    meta: encodeMeta(release.meta),
    state: states.encode(release.state),
    commits: release.commits ?? [],
  };
}

export function decodeRelease(wire: Release__Output): Release {
  return {
    id: nonEmpty(wire.id, 'Release.id'),
    meta: decodeMeta(wire.meta, 'Release'),
    stack: wire.stack,
    number: wire.number,
    state: states.decode(wire.state, 'Release.state'),
    cause: wire.cause,
    changes: wire.changes,
    author: wire.author,
    origin: decodeOrigin(wire.origin),
    images: wire.images,
    ...(wire.commits.length > 0 && { commits: wire.commits }),
    operationId: wire.operationId,
  };
}

export function decodeOrigin(wire: ReleaseOrigin__Output | null): ReleaseOrigin {
  const { folder, repository, commit, isModified } = required(wire, 'Release.origin');
  return { folder, repository, commit, isModified };
}
