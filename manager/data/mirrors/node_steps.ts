// Carries the leader's calls about mirrors to a node.
import type { Duplex } from 'node:stream';
import type { MirrorImage, MirrorSteps } from '../../../shared/protocol/mirrors.ts';
import {
  MIRROR_STEPS_PATH,
  type MirrorMethods,
  readDisks,
} from '../../../shared/wire/methods/mirror_steps.ts';
import { postToNode } from '../../channels/node_calls.ts';

export function mirrorStepsAt(open: () => Duplex): MirrorSteps {
  const ask = (step: keyof MirrorMethods, request: object, signal: AbortSignal) =>
    postToNode(open(), MIRROR_STEPS_PATH, { ...request, step }, signal);
  const convert = (step: keyof MirrorMethods) => async (conversion: object, signal: AbortSignal) => {
    await ask(step, conversion, signal);
  };
  return {
    sync: async (orders, signal) => readDisks(await ask('sync', { orders }, signal)),
    measure: convert('measure'),
    putIn: convert('insert'),
    takeOut: convert('extract'),
  };
}

export function fetchMirrorImage(channel: Duplex, image: MirrorImage, signal: AbortSignal): Promise<unknown> {
  const step: keyof MirrorMethods = 'fetch';
  return postToNode(channel, MIRROR_STEPS_PATH, { ...image, step }, signal);
}
