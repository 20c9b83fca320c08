// Codecs of the calls that list, release and move data.
import type {
  DataCopy,
  DataList,
  DataMoves,
  DataRelease,
  DataHomes,
  DataNames,
  ListDataRequest,
  MoveDataRequest,
  ReleaseDataRequest,
  Way,
} from '../../protocol/data.ts';
import { decodeTime, encodeTime, enumCodec, integer, required } from '../fields.ts';
import type { DataState__Output } from '../generated/skein/v1/DataState.ts';
import type { WayKind__Output } from '../generated/skein/v1/WayKind.ts';
import { messages } from '../messages.ts';
import { bytesCodec } from '../schema.ts';
import { decodeDataMove, encodeDataMove } from '../objects/data_move.ts';
import { decodeMirrorFacts, encodeMirrorFacts } from './mirrors.ts';

const states = enumCodec<DataState__Output, DataCopy['state']>()({
  DATA_STATE_UNSPECIFIED: undefined,
  DATA_STATE_HOME: 'home',
  DATA_STATE_PLANNED: 'planned',
  DATA_STATE_LEFT: 'left',
  DATA_STATE_SHARED: 'shared',
  DATA_STATE_COPY: 'copy',
  DATA_STATE_MIRROR: 'mirror',
});

const wayKinds = enumCodec<WayKind__Output, Way['kind']>()({
  WAY_KIND_UNSPECIFIED: undefined,
  WAY_KIND_RETURN: 'return',
  WAY_KIND_MOVE: 'move',
  WAY_KIND_RESTORE: 'restore',
  WAY_KIND_DUMP: 'dump',
  WAY_KIND_COPY: 'copy',
  WAY_KIND_CHOOSE: 'choose',
  WAY_KIND_GIVE_UP: 'give-up',
  WAY_KIND_REMOVE: 'remove',
  WAY_KIND_PROMOTE: 'promote',
});

export const listDataRequest = bytesCodec(
  messages.message('ListDataRequest'),
  ({ node }: ListDataRequest) => ({ node }),
  ({ node }): ListDataRequest => ({ node }),
);

export const dataNames = bytesCodec(
  messages.message('DataNames'),
  ({ names, asksForUse = false }: DataNames) => ({ names: [...names], asksForUse }),
  ({ names, asksForUse }): DataNames => ({ names, ...(asksForUse && { asksForUse }) }),
);

export const dataHomes = bytesCodec(
  messages.message('DataHomes'),
  ({ homes, isMounted }: DataHomes) => ({
    homes: homes.map(({ name, nodeId, hostname, plugin }) => ({ name, nodeId, hostname, plugin })),
    isMounted,
  }),
  ({ homes, isMounted }): DataHomes => ({
    ...(isMounted !== undefined && { isMounted }),
    homes: homes.map(({ name, nodeId, hostname, plugin }) => ({
      name,
      nodeId,
      hostname,
      ...(plugin !== undefined && { plugin }),
    })),
  }),
);

export const dataList = bytesCodec(
  messages.message('DataList'),
  ({ copies, omitted, setAside = [] }: DataList) => ({
    setAside,
    copies: copies.map(({ beganAt, ...copy }) => ({
      ...copy,
      beganAtUs: beganAt === undefined ? undefined : encodeTime(beganAt),
      state: states.encode(copy.state),
      users: [...copy.users],
      replicas: [...copy.replicas],
      apart: [...copy.apart],
      ways: (copy.ways ?? []).map((way) => ({ ...way, kind: wayKinds.encode(way.kind) })),
      outlivesNode: copy.outlivesNode === true,
      sharing: [...(copy.sharing ?? [])],
      mirror: copy.mirror && encodeMirrorFacts(copy.mirror),
      unmetLabel: copy.unmetLabel,
      abandonment: copy.abandonment,
    })),
    omitted,
  }),
  ({ copies, omitted, setAside }): DataList => ({
    ...(setAside.length > 0 && {
      setAside: setAside.map(({ hostname, path, names, bytes }) => ({
        hostname,
        path,
        names,
        bytes: integer(bytes, 'ListedAsideDisk.bytes'),
      })),
    }),
    copies: copies.map((copy) => ({
      name: copy.name,
      nodeId: copy.nodeId,
      hostname: copy.hostname,
      state: states.decode(copy.state, 'DataCopy.state'),
      absence: copy.absence,
      users: copy.users,
      replicas: copy.replicas,
      apart: copy.apart,
      ...(copy.ways.length > 0 && {
        ways: copy.ways.map(({ kind, text, commands }) => ({
          kind: wayKinds.decode(kind, 'Way.kind'),
          text,
          commands,
        })),
      }),
      ...(copy.beganAtUs !== undefined && { beganAt: decodeTime(copy.beganAtUs, 'DataCopy.began_at') }),
      ...(copy.outlivesNode && { outlivesNode: true }),
      ...(copy.sharing.length > 0 && { sharing: copy.sharing }),
      ...(copy.mirror && { mirror: decodeMirrorFacts(copy.mirror) }),
      ...(copy.unmetLabel !== undefined && { unmetLabel: copy.unmetLabel }),
      ...(copy.abandonment && {
        abandonment: { text: copy.abandonment.text, isDatabase: copy.abandonment.isDatabase },
      }),
    })),
    omitted,
  }),
);

export const releaseDataRequest = bytesCodec(
  messages.message('ReleaseDataRequest'),
  (request: ReleaseDataRequest) => ({ ...request, names: [...request.names] }),
  ({ names, node, dryRun }): ReleaseDataRequest => ({ names, node, dryRun }),
);

export const dataRelease = bytesCodec(
  messages.message('DataRelease'),
  ({ notes }: DataRelease) => ({ notes: [...notes] }),
  ({ notes }): DataRelease => ({ notes }),
);

export const moveDataRequest = bytesCodec(
  messages.message('MoveDataRequest'),
  ({ name, from, to, drainMs, author }: MoveDataRequest) => ({ name, from, to, drainMs, author }),
  ({ name, from, to, drainMs, author }): MoveDataRequest => ({
    name,
    from,
    to,
    ...(drainMs !== undefined && { drainMs: integer(drainMs, 'MoveDataRequest.drain_ms') }),
    ...(author !== undefined && { author }),
  }),
);

export const dataMoves = bytesCodec(
  messages.message('DataMoves'),
  ({ moves, notes }: DataMoves) => ({
    moves: moves.map(({ id, move, progress, starting, waitsFor }) => ({
      id,
      move: encodeDataMove(move),
      progress,
      starting,
      waitsFor,
    })),
    notes,
  }),
  ({ moves, notes }): DataMoves => ({
    moves: moves.map(({ id, move, progress, starting, waitsFor }) => ({
      id,
      move: decodeDataMove(required(move, 'ListedMove.move')),
      ...(progress && {
        progress: {
          bytes: integer(progress.bytes, 'MoveProgress.bytes'),
          totalBytes: integer(progress.totalBytes, 'MoveProgress.total_bytes'),
          elapsedMs: integer(progress.elapsedMs, 'MoveProgress.elapsed_ms'),
        },
      }),
      starting,
      waitsFor,
    })),
    notes,
  }),
);
