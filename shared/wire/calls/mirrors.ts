// Codecs of the calls that list, change and promote mirrors.
import type { ListedMirror, MirrorAnswer, MirrorRequest, PromoteRequest } from '../../protocol/mirrors.ts';
import { decodeTime, encodeTime, integer } from '../fields.ts';
import { messages } from '../messages.ts';
import { mirrorStates } from '../objects/mirror.ts';
import { bytesCodec } from '../schema.ts';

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
    mirrors: mirrors.map(({ behindSince, ...mirror }) => ({
      ...mirror,
      state: mirrorStates.encode(mirror.state),
      behindSinceUs: behindSince === undefined ? undefined : encodeTime(behindSince),
    })),
  }),
  ({ mirrors }): readonly ListedMirror[] =>
    mirrors.map((wire) => ({
      id: wire.id,
      names: wire.names,
      sizeBytes: integer(wire.sizeBytes, 'ListedMirror.size_bytes'),
      port: wire.port,
      state: mirrorStates.decode(wire.state, 'ListedMirror.state'),
      homeId: wire.homeId,
      home: wire.home,
      mirrorId: wire.mirrorId,
      mirror: wire.mirror,
      isServing: wire.isServing,
      leftBytes: integer(wire.leftBytes, 'ListedMirror.left_bytes'),
      ...(wire.behindSinceUs !== undefined && {
        behindSince: decodeTime(wire.behindSinceUs, 'ListedMirror.behind_since'),
      }),
      risk: wire.risk,
    })),
);
