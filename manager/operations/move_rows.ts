// Release 1.1.0 stores a move as a row of the table `volume`, and its managers know no other form. This adapter reads such a
// row as an operation, and writes the operation back as a row. No other file knows these rows.
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import { dataClaim, type OperationOf, type OperationState } from '../../shared/model/operation.ts';
import type { DataMove, MovePhase, MoveRoute } from '../../shared/model/volumes/data_move.ts';
import type { Volume } from '../../shared/model/volumes/volume.ts';
import { LOCAL_DRIVER } from '../../shared/model/volumes/volume_options.ts';
import type { ReadView } from '../store/api.ts';

/** The name of all these rows, so that the index of names finds them. No volume begins with a dot. */
const ROW_NAME = '.move';

export type Move = OperationOf<'move'>;

/** True while a manager may lead that knows no operations. */
export function needsMoveRows(view: ReadView): boolean {
  return managerUpgradeProblem(view.managers(), 'operations', '') !== undefined;
}

export function movesInRows(view: ReadView): readonly Move[] {
  return view
    .byName('volume', ROW_NAME)
    .map(moveOfRow)
    .filter((move) => move !== undefined);
}

/** Undefined for the record of a copy. */
export function moveOfRow({ id, meta, spec, move: row }: Volume): Move | undefined {
  if (row === undefined) {
    return undefined;
  }
  const { names, from, to, phase, round, since, setAside } = row;
  const { author = '', cancelledBy = '', failures = '' } = spec.labels;
  return {
    id,
    meta,
    ...titleOf(row),
    // A row has no place in the order, so it goes first.
    turn: 0,
    author,
    state: stateOf(row, cancelledBy),
    round,
    failures: Number(failures) || 0,
    cancelledBy,
    error: row.error,
    notes: [],
    untidy: row.untidy,
    kind: 'move',
    move: {
      names,
      from,
      to,
      phase: phase === 'done' || phase === 'failed' ? 'copying' : phase,
      since,
      sealedRound: phase === 'switching' ? round : 0,
      setAside,
    },
  };
}

/** The labels hold what the row has no field for. A manager of 1.1.0 keeps them, and does not read them. */
export function rowOfMove(operation: Move): Volume {
  const { id, meta, author, cancelledBy, failures } = operation;
  const labels = { author, cancelledBy, failures: String(failures) };
  return { id, meta, spec: { name: ROW_NAME, labels, driver: LOCAL_DRIVER }, move: asDataMove(operation) };
}

export function asDataMove(operation: Move): DataMove {
  const { names, from, to, since, setAside } = operation.move;
  const { error, untidy } = operation;
  return {
    names,
    from,
    to,
    phase: phaseOf(operation),
    round: roundAtNodes(operation),
    since,
    error,
    setAside,
    untidy,
  };
}

/** An attempt that only switches goes on with the round that has filled the target. */
function roundAtNodes({ round, move }: Move): number {
  return move.phase === 'switching' ? move.sealedRound : round;
}

export function titleOf({ names, to }: MoveRoute): Pick<Move, 'subject' | 'claims'> {
  return { subject: `${names.join(', ')} to ${to.hostname}`, claims: names.map(dataClaim) };
}

function stateOf({ phase, round }: DataMove, cancelledBy: string): OperationState {
  if (phase === 'failed') {
    return cancelledBy === '' ? 'failed' : 'cancelled';
  }
  if (phase === 'done') {
    return 'done';
  }
  return round === 0 ? 'waiting' : 'running';
}

function phaseOf({ state, move }: Move): MovePhase {
  switch (state) {
    case 'waiting':
    case 'running':
      return move.phase;
    case 'done':
      return 'done';
    case 'failed':
    case 'cancelled':
      return 'failed';
  }
}
