// Codecs of the calls that list, follow and cancel operations.
import type { OperationKind, PartProgress } from '../../model/operation.ts';
import type {
  CancelOperationRequest,
  GetOperationRequest,
  OperationView,
} from '../../protocol/operations.ts';
import { enumCodec, nonEmpty } from '../fields.ts';
import type { OperationKind__Output } from '../generated/skein/v1/OperationKind.ts';
import type { OperationView__Output } from '../generated/skein/v1/OperationView.ts';
import type { PartState__Output } from '../generated/skein/v1/PartState.ts';
import { messages } from '../messages.ts';
import { decodeMeta, encodeMeta } from '../objects/meta.ts';
import { operationStates } from '../objects/operation.ts';
import { bytesCodec, type Encoded } from '../schema.ts';

const kinds = enumCodec<OperationKind__Output, OperationKind>()({
  OPERATION_KIND_UNSPECIFIED: undefined,
  OPERATION_KIND_MOVE: 'move',
  OPERATION_KIND_ROLLOUT: 'rollout',
  OPERATION_KIND_BACKUP: 'backup',
  OPERATION_KIND_RESTORE: 'restore',
  OPERATION_KIND_MIRROR: 'mirror',
});

const partStates = enumCodec<PartState__Output, PartProgress['state']>()({
  PART_STATE_UNSPECIFIED: undefined,
  PART_STATE_BUSY: 'busy',
  PART_STATE_DONE: 'done',
  PART_STATE_FAILED: 'failed',
  PART_STATE_BLOCKED: 'blocked',
});

function encodeView(view: OperationView): Encoded<OperationView__Output> {
  return {
    ...view,
    meta: encodeMeta(view.meta),
    kind: kinds.encode(view.kind),
    state: operationStates.encode(view.state),
    parts: view.parts.map((part) => ({ ...part, state: partStates.encode(part.state) })),
  };
}

function decodeView(wire: OperationView__Output): OperationView {
  return {
    id: nonEmpty(wire.id, 'OperationView.id'),
    meta: decodeMeta(wire.meta, 'OperationView'),
    kind: kinds.decode(wire.kind, 'OperationView.kind'),
    subject: wire.subject,
    claims: wire.claims,
    author: wire.author,
    state: operationStates.decode(wire.state, 'OperationView.state'),
    round: wire.round,
    cancelledBy: wire.cancelledBy,
    error: wire.error,
    notes: wire.notes,
    phase: wire.phase,
    waitsFor: wire.waitsFor,
    parts: wire.parts.map(({ name, state, text }) => ({
      name,
      state: partStates.decode(state, 'PartProgress.state'),
      text,
    })),
    revision: wire.revision,
  };
}

export const operationView = bytesCodec(messages.message('OperationView'), encodeView, decodeView);

export const operationList = bytesCodec(
  messages.message('OperationList'),
  (views: readonly OperationView[]) => ({ operations: views.map(encodeView) }),
  ({ operations }): readonly OperationView[] => operations.map(decodeView),
);

export const getOperationRequest = bytesCodec(
  messages.message('GetOperationRequest'),
  ({ ref, after }: GetOperationRequest) => ({ ref, after }),
  ({ ref, after }): GetOperationRequest => ({ ref, after }),
);

export const cancelOperationRequest = bytesCodec(
  messages.message('CancelOperationRequest'),
  ({ ref, author }: CancelOperationRequest) => ({ ref, author }),
  ({ ref, author }): CancelOperationRequest => ({ ref, author }),
);
