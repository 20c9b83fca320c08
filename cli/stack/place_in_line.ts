// A command's place in the line of a stack. It keeps the place while it builds and plans, so no later command overtakes it.
import { randomUUID } from 'node:crypto';
import type { Context } from '../context.ts';
import { stackPath } from './read_cluster.ts';
import { awaitTurn } from './waits.ts';

/** The leader keeps a place for ten seconds after each call. */
const RENEW_MS = 1_000;
/** A place that cannot be given up in this time ends by itself. */
const CALL_LIMIT_MS = 3_000;

export class PlaceInLine {
  private readonly context: Context;
  private readonly stack: string;
  private readonly id = randomUUID();
  private cameAt: number | undefined;
  private held: { readonly ended: AbortController; readonly renewals: Promise<void> } | undefined;

  constructor(context: Context, stack: string) {
    this.context = context;
    this.stack = stack;
  }

  /** A command that has left gets its first place again. */
  async awaitTurn(limitMs: number): Promise<void> {
    if (this.held === undefined) {
      const ended = new AbortController();
      this.held = { ended, renewals: this.renew(ended.signal) };
    }
    await awaitTurn(this.context, this.stack, limitMs, () => this.query());
  }

  async leave(): Promise<void> {
    const { held } = this;
    this.held = undefined;
    if (held !== undefined) {
      held.ended.abort();
      // A renewal that came later would take the place again.
      await held.renewals;
      await this.tell({ place: this.id });
    }
  }

  private query() {
    const now = this.context.now();
    this.cameAt ??= now;
    return { place: this.id, waited: Math.max(0, Math.round(now - this.cameAt)) };
  }

  /** It asks no rollout to give way, because the open one may by now be this command's own. */
  private async renew(ended: AbortSignal): Promise<void> {
    await this.context.sleep(RENEW_MS, ended);
    while (!ended.aborted) {
      await this.tell(this.query());
      await this.context.sleep(RENEW_MS, ended);
    }
  }

  /** The command's other calls meet the same trouble, and report it. */
  private async tell(query: Readonly<Record<string, string | number>>): Promise<void> {
    const signal = AbortSignal.timeout(CALL_LIMIT_MS);
    await this.context.api.get(stackPath(this.stack), { query, signal }).catch(() => undefined);
  }
}
