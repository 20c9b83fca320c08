// Carries the steps of a move to its two nodes, and relays the bytes between their rsync programs.
import type { Duplex } from 'node:stream';
import { pipeInBatches } from '../../shared/async/batches.ts';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Fields } from '../../shared/json_fields.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { DataMove, MoveEnd } from '../../shared/model/volumes/data_move.ts';
import { readOffer } from '../../shared/move_offer.ts';
import type { MoveSteps, Offer, Pass } from '../../shared/protocol/move_steps.ts';
import { postToNode, upgradeAtNode } from '../channels/node_calls.ts';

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
    return readOffer(await this.ask(this.move.from, { step: 'offer' }), this.move.names);
  }

  async accept(offer: Offer, paths: readonly string[]): Promise<void> {
    await this.ask(this.move.to, { step: 'accept', offer, paths });
  }

  async mark(isFinal: boolean): Promise<number> {
    return (await this.ask(this.move.from, { step: 'mark', isFinal })).unsigned('time');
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
        this.ask(from, { step: 'send', ...pass }, limit),
        this.ask(to, { step: 'receive', ...pass }, limit),
      ]);
      return sent.boolean('isWhole');
    } finally {
      ending.abort();
    }
  }

  async flush(isFinal: boolean): Promise<void> {
    await this.ask(this.move.to, { step: 'flush', isFinal });
  }

  async install(): Promise<readonly string[]> {
    const names = (await this.ask(this.move.to, { step: 'install' })).strings('names');
    return names.slice(0, this.move.names.length).map((name) => name.slice(0, NAME_LENGTH));
  }

  async confirm(since: number): Promise<void> {
    await this.ask(this.move.from, { step: 'confirm', since });
  }

  async end(nodeId: Id): Promise<readonly string[]> {
    const { from, to } = this.move;
    return (await this.ask(nodeId === to.nodeId ? to : from, { step: 'end' })).strings('names');
  }

  private async pipe(node: MoveEnd, signal: AbortSignal): Promise<Duplex> {
    const channel = await this.dependencies.channels.openDirect(node.nodeId);
    return upgradeAtNode(channel, `${this.path}/pipe?round=${this.move.round}`, signal).catch(failedAt(node));
  }

  private ask(
    node: MoveEnd,
    step: object,
    limit = { limitMs: STEP_MS, signal: this.signal },
  ): Promise<Fields> {
    const { clock, channels } = this.dependencies;
    const { round, names } = this.move;
    return withTimeLimit({ clock, ...limit }, (signal) =>
      postToNode(channels.openOrdinary(node.nodeId), this.path, { ...step, round, names }, signal),
    ).catch(failedAt(node));
  }
}

/** Only the node's own refusal is final. */
function failedAt({ hostname }: MoveEnd): (error: unknown) => never {
  return (error) => {
    const kind = error instanceof SkeinError && error.code === 'node-refused' ? error.kind : 'unavailable';
    throw new SkeinError(kind, 'move-step-failed', `${hostname}: ${errorMessage(error)}`);
  };
}
