// Follows moves of volumes until their services run again, and words their progress and results.
import { type MoveStand, phaseText } from '../../shared/api/move_text.ts';
import { shortId } from '../../shared/formats/units.ts';
import { mirrorCopies } from '../client/cluster_data.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { printable } from '../format/cells.ts';
import { followMoves } from './moves.ts';

/** A line of figures comes after a second at first, and later after this share of the time so far. */
const FIGURES = { leastMs: 1_000, mostMs: 60_000, share: 0.2 };
/** Enough to pull an image and to pass a health check. */
const START_MS = 300_000;

export interface DataMove extends MoveStand {
  readonly ID: string;
  readonly Names: readonly string[];
  readonly From: string;
  readonly Error: string;
  readonly SetAside: readonly string[];
  readonly Starting: readonly string[];
  /** A daemon of 1.1.0 leaves it out. */
  readonly WaitsFor?: string;
}

export interface DataMoves {
  readonly Moves: readonly DataMove[];
  readonly Notes: readonly string[];
}

export function moveText(move: DataMove): string {
  if (move.WaitsFor) {
    return `waiting for operation ${shortId(move.WaitsFor)}`;
  }
  if (move.Phase === 'done') {
    return move.Starting.length === 0 ? `moved to ${move.To}` : `starting ${move.Starting.join(', ')}`;
  }
  return move.Phase === 'copying' && move.Error !== '' ? `will try again: ${move.Error}` : phaseText(move);
}

/** @returns the moves as they ended; undefined after Ctrl-C */
export async function followDataMoves(
  context: Context,
  begun: readonly DataMove[],
  quiet: boolean,
): Promise<readonly DataMove[] | undefined> {
  const began = context.now();
  let figuresAt = began;
  let movingAt = began;
  const look = async () => {
    const { Moves } = await context.api.get<DataMoves>('/skein/volumes/moves');
    const moves = Moves.filter(({ ID }) => begun.some((one) => one.ID === ID));
    const now = context.now();
    const isDue =
      now - figuresAt >= Math.min(FIGURES.mostMs, Math.max(FIGURES.leastMs, (now - began) * FIGURES.share));
    const isMoving = moves.some(({ Phase }) => Phase !== 'done' && Phase !== 'failed');
    figuresAt = isDue ? now : figuresAt;
    movingAt = isMoving ? now : movingAt;
    return {
      moves,
      states: moves
        .filter(({ Bytes }) => isDue || Bytes === 0)
        .map((move) => [move.Names.join(', '), moveText(move)] as const),
      isOver:
        !isMoving && (now - movingAt > START_MS || moves.every(({ Starting }) => Starting.length === 0)),
    };
  };
  const last = await followMoves(context, quiet, look, 'See `skein volume moves`.');
  if (last !== undefined && last.moves.length < begun.length) {
    throw new CliError('the cluster no longer knows the move: see `skein volume ls --cluster`');
  }
  return last?.moves;
}

/** Names the copies that stay. @returns what went wrong */
export async function reportMoves(
  { api, stdout }: Context,
  moves: readonly DataMove[],
): Promise<readonly string[]> {
  const mirrors = moves.length === 0 ? [] : await mirrorCopies(api);
  const problems: string[] = [];
  for (const { Names, From, To, Phase, Error: reason, SetAside, Starting } of moves) {
    if (Phase === 'failed') {
      problems.push(`${Names.join(', ')} did not leave ${From}: ${reason}`);
      continue;
    }
    const isSwap = mirrors.some(({ Name, Hostname }) => Hostname === From && Names.includes(Name));
    const lines = [
      isSwap
        ? `${From} now keeps the mirror of ${Names.join(', ')}.`
        : `The old copy stays on ${From} until you run \`skein volume rm --node ${From} ${Names.join(' ')}\`.`,
      ...SetAside.map((name) => `The copy that ${To} had before is now its volume ${name}.`),
    ];
    stdout.write(`${lines.map(printable).join('\n')}\n`);
    if (Starting.length > 0) {
      problems.push(
        `the data is on ${To}, but ${Starting.join(', ')} did not start: see \`skein service ps\``,
      );
    }
  }
  return problems.map(printable);
}
