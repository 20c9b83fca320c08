// Lets one command at a time change a stack. The record of the next release is the lock, because only one command can create
// a config of that name. Its owner rewrites it every few seconds. Nobody compares the clocks of two machines.
import { RELEASE_STATE_LABEL, type ReleaseState } from '../../../shared/api/stack_history.ts';
import type { Client } from '../../client/client.ts';
import { isOutOfSequence } from '../../client/out_of_sequence.ts';
import type { DataObject } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { CliError, EXIT_INTERRUPTED } from '../../errors.ts';
import type { StackSpecs } from '../model.ts';
import { accepting } from '../read_cluster.ts';
import { type NewRelease, readReleases, releaseConfig } from '../releases.ts';

const RENEW_MS = 3_000;
/** A record that stays the same for so long has lost its owner. */
const SILENCE_MS = 10_000;
const POLL_MS = 500;

export class LeaseLost extends CliError {}

export class Lease {
  readonly id: string;
  private readonly context: Context;
  private readonly ended = new AbortController();
  private renewedAt: number;
  private renewal: Promise<void> | undefined;

  private constructor(context: Context, id: string, takenAt: number) {
    this.context = context;
    this.id = id;
    this.renewedAt = takenAt;
  }

  /** @returns undefined if another command has made this release */
  static async take(
    context: Context,
    stack: string,
    release: Omit<NewRelease, 'State'>,
    specs: StackSpecs,
  ): Promise<Lease | undefined> {
    const takenAt = context.now();
    const body = releaseConfig(stack, { ...release, State: 'deploying' }, specs);
    const made = await context.api.post<DataObject>('/configs/create', { body }).catch(accepting(409));
    const lease = made && new Lease(context, made.ID, takenAt);
    void lease?.keepAlive();
    return lease;
  }

  /** Call it before each change, because the laptop may have slept. @throws LeaseLost */
  async confirm(): Promise<void> {
    if (this.context.now() - this.renewedAt >= RENEW_MS) {
      this.renewal ??= this.write('deploying').finally(() => {
        this.renewal = undefined;
      });
      await this.renewal;
    }
  }

  /** @param state undefined removes the record */
  async end(state: ReleaseState | undefined): Promise<void> {
    this.ended.abort();
    await this.renewal?.catch(() => undefined);
    await (state === undefined ? this.context.api.delete(`/configs/${this.id}`) : this.write(state));
  }

  private async keepAlive(): Promise<void> {
    while (!this.ended.signal.aborted) {
      // The next change asks again, and gets the error.
      await this.confirm().catch(() => undefined);
      await this.context.sleep(POLL_MS, this.ended.signal);
    }
  }

  private async write(state: ReleaseState): Promise<void> {
    const { api, now } = this.context;
    const begunAt = now();
    const config = await api.get<DataObject>(`/configs/${this.id}`).catch(accepting(404));
    if (config?.Spec.Labels?.[RELEASE_STATE_LABEL] !== 'deploying' || !(await setState(api, config, state))) {
      throw new LeaseLost('another command has taken over the stack: see `skein stack history`');
    }
    this.renewedAt = begunAt;
  }
}

/** @returns false if the record has changed meanwhile */
async function setState(
  api: Client,
  { ID, Version, Spec }: DataObject,
  state: ReleaseState,
): Promise<boolean> {
  const body = { Name: Spec.Name, Labels: { ...Spec.Labels, [RELEASE_STATE_LABEL]: state } };
  try {
    await api.post(`/configs/${ID}/update`, { query: { version: Version.Index }, body });
    return true;
  } catch (error) {
    if (isOutOfSequence(error)) {
      return false;
    }
    throw error;
  }
}

/** Waits until no other command changes the stack. */
export async function awaitTurn(context: Context, stack: string, limitMs: number): Promise<void> {
  const { api, now, stderr } = context;
  const deadline = now() + limitMs;
  let seen: { readonly version: number; readonly at: number } | undefined;
  do {
    const [newest] = await readReleases(api, stack);
    if (newest?.State !== 'deploying') {
      return;
    }
    if (seen === undefined) {
      stderr.write(`Waiting for another command, which has begun release ${newest.Release} of ${stack}.\n`);
    }
    if (seen?.version !== newest.config.Version.Index) {
      seen = { version: newest.config.Version.Index, at: now() };
    } else if (now() - seen.at >= SILENCE_MS && (await setState(api, newest.config, 'interrupted'))) {
      return;
    }
    await rest(context, POLL_MS);
  } while (now() < deadline + SILENCE_MS);
  throw new CliError(`another command still changes ${stack}: try again when it has ended`);
}

/** @throws CliError after Ctrl-C */
export async function rest(context: Context, ms: number): Promise<void> {
  await context.sleep(ms, context.interrupt.signal());
  checkInterrupt(context);
}

export function checkInterrupt({ interrupt }: Context): void {
  if (interrupt.signal().aborted) {
    throw new CliError(
      'interrupted: the cluster goes on with what it has got. Run the command again to finish',
      {
        exitCode: EXIT_INTERRUPTED,
      },
    );
  }
}
