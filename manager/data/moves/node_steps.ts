// Carries the steps of a move to its two nodes, and relays the bytes between their rsync programs.
import type { Duplex } from 'node:stream';
import { pipeInBatches } from '../../../shared/async/batches.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { DataMove, MoveEnd } from '../../../shared/model/volumes/data_move.ts';
import { checkedOffer } from '../../../shared/move_offer.ts';
import type { MoveSteps, Offer, Pass } from '../../../shared/protocol/move_steps.ts';
import { type MoveMethods, moveSteps } from '../../../shared/wire/methods/move_steps.ts';
import { postToNode, upgradeAtNode } from '../../channels/node_calls.ts';

/** A step may walk through millions of files. */
const STEP_MS = 3_600_000;
/** rsync itself ends a copy that stands still. */
const COPY_MS = 14 * 86_400_000;
/** A volume's name has at most so many characters. */
const NAME_LENGTH = 255;

export interface NodeStepsDependencies {
  readonly clock: Clock;
  readonly channels: {
    openOrdinary(nodeId: Id): Duplex;
    openDirect(nodeId: Id): Promise<Duplex>;
  };
}

export class NodeSteps implements MoveSteps {
  private readonly dependencies: NodeStepsDependencies;
  private readonly path: string;
  private readonly move: DataMove;
  private readonly signal: AbortSignal;

  constructor(dependencies: NodeStepsDependencies, id: Id, move: DataMove, signal: AbortSignal) {
    this.dependencies = dependencies;
    this.path = `/skein/volumes/steps/${id}`;
    this.move = move;
    this.signal = signal;
  }

  async offer(): Promise<Offer> {
    return checkedOffer(await this.ask(this.move.from, 'offer', {}), this.move.names);
  }

  async accept(offer: Offer, paths: readonly string[]): Promise<void> {
    await this.ask(this.move.to, 'accept', { offer, paths });
  }

  async mark(isFinal: boolean): Promise<number> {
    return (await this.ask(this.move.from, 'mark', { isFinal })).time;
  }

  async copy(pass: Pass, onBytes: (count: number) => void): Promise<boolean> {
    const { from, to } = this.move;
    const ending = new ChildAbort(this.signal);
    const limit = { limitMs: COPY_MS, signal: ending.signal };
    try {
      const [source, target] = await Promise.all([
        this.pipe(from, ending.signal),
        this.pipe(to, ending.signal),
      ]);
      source.on('error', () => target.destroy()).on('data', (chunk: Buffer) => onBytes(chunk.length));
      pipeInBatches(this.dependencies.clock, source, target);
      target.on('error', () => source.destroy()).pipe(source);
      const [sent] = await Promise.all([
        this.ask(from, 'send', pass, limit),
        this.ask(to, 'receive', pass, limit),
      ]);
      return sent.isWhole;
    } finally {
      ending.abort();
    }
  }

  async flush(isFinal: boolean): Promise<void> {
    await this.ask(this.move.to, 'flush', { isFinal });
  }

  async install(): Promise<readonly string[]> {
    const { names } = await this.ask(this.move.to, 'install', {});
    return names.slice(0, this.move.names.length).map((name) => name.slice(0, NAME_LENGTH));
  }

  async confirm(since: number): Promise<void> {
    await this.ask(this.move.from, 'confirm', { since });
  }

  async end(nodeId: Id): Promise<readonly string[]> {
    const { from, to } = this.move;
    return (await this.ask(nodeId === to.nodeId ? to : from, 'end', {})).names;
  }

  private async pipe(node: MoveEnd, signal: AbortSignal): Promise<Duplex> {
    const channel = await this.dependencies.channels.openDirect(node.nodeId);
    return upgradeAtNode(channel, `${this.path}/pipe?round=${this.move.round}`, signal).catch(failedAt(node));
  }

  private async ask<Step extends keyof MoveMethods>(
    node: MoveEnd,
    step: Step,
    request: Omit<MoveMethods[Step]['request'], 'round' | 'names'>,
    limit = { limitMs: STEP_MS, signal: this.signal },
  ): Promise<MoveMethods[Step]['answer']> {
    const { clock, channels } = this.dependencies;
    const { round, names } = this.move;
    const answer = await withTimeLimit({ clock, ...limit }, (signal) =>
      postToNode(channels.openOrdinary(node.nodeId), this.path, { ...request, step, round, names }, signal),
    ).catch(failedAt(node));
    return moveSteps.readAnswer(step, answer);
  }
}

/** Only the node's own refusal is final. */
function failedAt({ hostname }: MoveEnd): (error: unknown) => never {
  return (error) => {
    const kind = error instanceof SkeinError && error.code === 'node-refused' ? error.kind : 'unavailable';
    throw new SkeinError(kind, 'move-step-failed', `${hostname}: ${errorMessage(error)}`);
  };
}
