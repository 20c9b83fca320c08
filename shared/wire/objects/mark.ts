// Codecs of the marks of data: in records, in tasks, and between a node and the leader.
import type { DataMark, DataTrouble, ExpectedData, MarkOrder, NodeMark } from '../../model/volumes/mark.ts';
import type { CopyCount } from '../../model/volumes/volume.ts';
import { enumCodec, integer, nonEmpty, required } from '../fields.ts';
import type { CopyCount__Output } from '../generated/skein/v1/CopyCount.ts';
import type { DataAcceptance__Output } from '../generated/skein/v1/DataAcceptance.ts';
import type { DataMark__Output } from '../generated/skein/v1/DataMark.ts';
import type { DataTrouble__Output } from '../generated/skein/v1/DataTrouble.ts';
import type { ExpectedData__Output } from '../generated/skein/v1/ExpectedData.ts';
import type { MarkAction__Output } from '../generated/skein/v1/MarkAction.ts';
import type { MarkOrder__Output } from '../generated/skein/v1/MarkOrder.ts';
import type { MarkState__Output } from '../generated/skein/v1/MarkState.ts';
import type { NodeMark__Output } from '../generated/skein/v1/NodeMark.ts';
import type { Encoded } from '../schema.ts';

export const troubleCodec = enumCodec<DataTrouble__Output, DataTrouble>()({
  DATA_TROUBLE_UNSPECIFIED: undefined,
  DATA_TROUBLE_MISSING: 'missing',
  DATA_TROUBLE_OLDER: 'older',
  DATA_TROUBLE_OTHER: 'other',
});

const acceptance = enumCodec<DataAcceptance__Output, ExpectedData['accepts']>()({
  DATA_ACCEPTANCE_UNSPECIFIED: undefined,
  DATA_ACCEPTANCE_MARKED: 'marked',
  DATA_ACCEPTANCE_UNMARKED: 'unmarked',
  DATA_ACCEPTANCE_ANY: 'any',
});

const markState = enumCodec<MarkState__Output, NodeMark['state']>()({
  MARK_STATE_UNSPECIFIED: undefined,
  MARK_STATE_CURRENT: 'current',
  MARK_STATE_LEFT: 'left',
  MARK_STATE_REMOVED: 'removed',
  MARK_STATE_MISSING: 'missing',
  MARK_STATE_OTHER: 'other',
});

const markAction = enumCodec<MarkAction__Output, MarkOrder['action']>()({
  MARK_ACTION_UNSPECIFIED: undefined,
  MARK_ACTION_STAMP: 'stamp',
  MARK_ACTION_LEAVE: 'leave',
  MARK_ACTION_EXPECT: 'expect',
  MARK_ACTION_RAISE: 'raise',
});

export function decodeMark(wire: DataMark__Output): DataMark {
  return {
    id: nonEmpty(wire.id, 'DataMark.id'),
    generation: integer(wire.generation, 'DataMark.generation'),
    origin: wire.origin,
  };
}

export function decodeCopyCount(wire: CopyCount__Output): CopyCount {
  return {
    name: nonEmpty(wire.name, 'CopyCount.name'),
    mark: decodeMark(required(wire.mark, 'CopyCount.mark')),
    count: integer(wire.count, 'CopyCount.count'),
  };
}

export function encodeExpected({
  name,
  mark,
  accepts,
  awaitsMirror,
}: ExpectedData): Encoded<ExpectedData__Output> {
  return { name, mark, accepts: acceptance.encode(accepts), awaitsMirror: awaitsMirror === true };
}

export function decodeExpected(wire: ExpectedData__Output): ExpectedData {
  return {
    name: nonEmpty(wire.name, 'ExpectedData.name'),
    mark: decodeMark(required(wire.mark, 'ExpectedData.mark')),
    accepts: acceptance.decode(wire.accepts, 'ExpectedData.accepts'),
    ...(wire.awaitsMirror && { awaitsMirror: true }),
  };
}

export function encodeNodeMark({ name, mark, state, count }: NodeMark): Encoded<NodeMark__Output> {
  return { name, mark, state: markState.encode(state), count };
}

export function decodeNodeMark(wire: NodeMark__Output): NodeMark {
  return {
    name: nonEmpty(wire.name, 'NodeMark.name'),
    mark: decodeMark(required(wire.mark, 'NodeMark.mark')),
    state: markState.decode(wire.state, 'NodeMark.state'),
    ...(wire.count !== undefined && { count: integer(wire.count, 'NodeMark.count') }),
  };
}

export function encodeMarkOrder({
  action,
  name,
  mark,
  count,
  chosen,
}: MarkOrder): Encoded<MarkOrder__Output> {
  return { action: markAction.encode(action), name, mark, count, chosen };
}

export function decodeMarkOrder(wire: MarkOrder__Output): MarkOrder {
  return {
    action: markAction.decode(wire.action, 'MarkOrder.action'),
    name: nonEmpty(wire.name, 'MarkOrder.name'),
    mark: decodeMark(required(wire.mark, 'MarkOrder.mark')),
    ...(wire.count !== undefined && { count: integer(wire.count, 'MarkOrder.count') }),
    ...(wire.chosen !== undefined && { chosen: wire.chosen }),
  };
}
