// Says in words how far a move of volumes has come. `skein volume move` and the progress of its operation both use it.
import { humanDuration, humanSize } from '../formats/units.ts';

export interface MoveStand {
  readonly To: string;
  readonly Phase: string;
  readonly Bytes: number;
  readonly TotalBytes: number;
  readonly BytesPerSecond: number;
}

export function phaseText(move: MoveStand): string {
  switch (move.Phase) {
    case 'copying':
      return `copying to ${move.To}${figures(move)}`;
    case 'stopping':
      return 'stopping its services';
    case 'syncing':
      return `copying the rest${figures(move)}`;
    case 'switching':
      return 'changing the home';
    default:
      return move.Phase;
  }
}

function figures({ Bytes, TotalBytes, BytesPerSecond }: MoveStand): string {
  if (BytesPerSecond === 0) {
    return '';
  }
  const rate = `${humanSize(BytesPerSecond)}/s`;
  if (TotalBytes <= Bytes) {
    return `, ${humanSize(Bytes)}, ${rate}`;
  }
  const left = humanDuration(((TotalBytes - Bytes) * 1_000) / BytesPerSecond).toLowerCase();
  return `, ${humanSize(Bytes)} of ${humanSize(TotalBytes)}, ${rate}, ${left} left`;
}
