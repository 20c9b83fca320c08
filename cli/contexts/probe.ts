// Asks one address of a context whether it is a manager with a leader, and of which cluster. The question changes nothing,
// and its connection then serves the command.
import { closeSync, openSync } from 'node:fs';
import { type Address, type ContextEndpoint, parseAddress } from '../client/host.ts';
import { SharedSsh } from '../client/shared_ssh.ts';
import type { Info } from '../client/types.ts';
import { messageOf } from '../errors.ts';

/** What ssh says when it was not allowed to ask. */
const WOULD_ASK = /Host key verification failed|Permission denied \(/;
/** `/info` waits three seconds for a leader. An election on slow hosts takes longer. */
const LEADER_TRIES = 2;

/** The part of a client that a probe needs. */
export interface Asker {
  get<T>(path: string, call: { readonly signal: AbortSignal }): Promise<T>;
  close(): void;
}

export interface Prober<C extends Asker> extends Pick<ContextEndpoint, 'options' | 'env'> {
  open(address: Address): C;
}

export type Finding<C> = { readonly address: string } & (
  | { readonly kind: 'manager'; readonly client: C; readonly clusterId: string }
  /** A daemon answers, but cannot speak for a cluster. */
  | { readonly kind: 'daemon'; readonly client: C; readonly reason: string }
  | { readonly kind: 'would-ask' | 'failed'; readonly client?: undefined; readonly reason: string }
);

/** The caller closes the finding's client. @param mayAsk ssh may use the terminal, so no other probe must run */
export async function probe<C extends Asker>(
  { open, options, env }: Prober<C>,
  address: string,
  { signal, mayAsk }: { readonly signal: AbortSignal; readonly mayAsk: boolean },
): Promise<Finding<C>> {
  const parsed = parseAddress(address, options, env);
  const ssh = parsed.kind === 'ssh' ? new SharedSsh(parsed.target, env) : undefined;
  await ssh?.start();
  const client = open(
    parsed.kind === 'ssh' && ssh ? { ...parsed, dial: () => ssh.dial(), hangUp: () => ssh.stop() } : parsed,
  );
  const canAsk = () => options.isUnattended !== true && canAskUser(env);
  try {
    signal.throwIfAborted();
    ssh?.allowQuestions(mayAsk);
    const swarm = await swarmOf(client, signal);
    // A login that has ended is made again, and by then this is the command's only one.
    ssh?.allowQuestions(canAsk());
    const clusterId = swarm?.Cluster?.ID;
    return clusterId
      ? { kind: 'manager', address, client, clusterId }
      : { kind: 'daemon', address, client, reason: whyNoManager(swarm) };
  } catch (error) {
    client.close();
    const said = signal.aborted ? 'does not answer' : messageOf(error);
    const kind = ssh && !mayAsk && WOULD_ASK.test(said) && canAsk() ? 'would-ask' : 'failed';
    return { kind, address, reason: lastLines(said) };
  }
}

async function swarmOf(client: Asker, signal: AbortSignal): Promise<Info['Swarm']> {
  for (let tries = 1; ; tries += 1) {
    const { Swarm } = await client.get<Info>('/info', { signal });
    if (Swarm?.ControlAvailable !== true || Swarm.Cluster?.ID || tries === LEADER_TRIES) {
      return Swarm;
    }
  }
}

function whyNoManager(swarm: Info['Swarm']): string {
  if (swarm?.ControlAvailable === true) {
    return 'is a manager without a leader';
  }
  const state = swarm?.LocalNodeState ?? 'inactive';
  const reasons: Readonly<Record<string, string>> = {
    active: 'is a worker',
    inactive: 'is in no cluster',
    locked: 'is locked',
  };
  return reasons[state] ?? `is no working manager: ${swarm?.Error || state}`;
}

/** ssh asks on the process's terminal, also if the standard streams are pipes. */
function canAskUser(env: ContextEndpoint['env']): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return Boolean(env['SSH_ASKPASS']);
  }
}

/** ssh gives its reason last, after banners and warnings. */
function lastLines(said: string): string {
  return said
    .replace(/^cannot reach \S+ by ssh: /, '')
    .split(/[\r\n]+/)
    .slice(-2)
    .join(' ');
}
