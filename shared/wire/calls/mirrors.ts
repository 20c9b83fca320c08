// Codecs of the calls that list, change and promote mirrors.
import type {
  ListedMirror,
  MirrorAnswer,
  MirrorFacts,
  MirrorRequest,
  PromoteRequest,
} from '../../protocol/mirrors.ts';
import { decodeTime, encodeTime, integer, required } from '../fields.ts';
import type { MirrorFacts__Output } from '../generated/skein/v1/MirrorFacts.ts';
import { messages } from '../messages.ts';
import { mirrorStates } from '../objects/mirror.ts';
import { bytesCodec, type Encoded } from '../schema.ts';

export const changeMirrorRequest = bytesCodec(
  messages.message('ChangeMirrorRequest'),
  (request: MirrorRequest) => request,
  ({ name, from, sizeBytes, node, isEnd, isForced, author }): MirrorRequest => ({
    name,
    from,
    sizeBytes: integer(sizeBytes, 'ChangeMirrorRequest.size_bytes'),
    node,
    isEnd,
    isForced,
    author,
  }),
);

export const promoteMirrorRequest = bytesCodec(
  messages.message('PromoteMirrorRequest'),
  (request: PromoteRequest) => request,
  ({ name, node, dryRun }): PromoteRequest => ({ name, node, dryRun }),
);

export const mirrorAnswer = bytesCodec(
  messages.message('MirrorAnswer'),
  (answer: MirrorAnswer) => answer,
  ({ operationId, notes }): MirrorAnswer => ({ operationId, notes }),
);

export const mirrorList = bytesCodec(
  messages.message('MirrorList'),
  (mirrors: readonly ListedMirror[]) => ({
    mirrors: mirrors.map((mirror) => ({ ...mirror, facts: encodeMirrorFacts(mirror), risk: mirror.risk })),
  }),
  ({ mirrors }): readonly ListedMirror[] =>
    mirrors.map(({ facts, names, port, homeId, home, mirrorId, mirror, isServing, risk }) => ({
      ...decodeMirrorFacts(required(facts, 'ListedMirror.facts')),
      names,
      port,
      homeId,
      home,
      mirrorId,
      mirror,
      isServing,
      ...(risk && { risk: { text: risk.text, command: risk.command, isPassing: risk.isPassing } }),
    })),
);

export function encodeMirrorFacts(facts: MirrorFacts): Encoded<MirrorFacts__Output> {
  const { id, state, sizeBytes, leftBytes, isLabelled, behindSince } = facts;
  return {
    id,
    state: mirrorStates.encode(state),
    sizeBytes,
    leftBytes,
    isLabelled,
    behindSinceUs: behindSince === undefined ? undefined : encodeTime(behindSince),
  };
}

export function decodeMirrorFacts(wire: MirrorFacts__Output): MirrorFacts {
  return {
    id: wire.id,
    state: mirrorStates.decode(wire.state, 'MirrorFacts.state'),
    sizeBytes: integer(wire.sizeBytes, 'MirrorFacts.size_bytes'),
    leftBytes: integer(wire.leftBytes, 'MirrorFacts.left_bytes'),
    isLabelled: wire.isLabelled,
    ...(wire.behindSinceUs !== undefined && {
      behindSince: decodeTime(wire.behindSinceUs, 'MirrorFacts.behind_since'),
    }),
  };
}
