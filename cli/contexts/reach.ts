// Finds the manager of a context that a command then stays with. It asks one address, and the others only if that one
// fails or is slow. Only `/info` is sent here, so no change can be sent twice.
import { type ContextEndpoint, parseAddress } from '../client/host.ts';
import { CliError, ConnectionError } from '../errors.ts';
import { type Asker, type Finding, type Prober, probe } from './probe.ts';
import { ContextStore, type StoredContext } from './store.ts';

/** The first address is alone for so long. A login across an ocean fits, and the next one still ends within three seconds. */
const HEAD_START_MS = 1_300;
/** Enough for a slow line, an election, or the touch of a hardware key. */
const ANSWER_LIMIT_MS = 15_000;
/** With a key that needs its passphrase, each Tab is a failed login. sshd shuts an address out after a few of them. */
const REST_MS = 60_000;

type Reached<C> = Extract<Finding<C>, { readonly client: C }>;

/** @throws ConnectionError with the reason of each address */
export async function reach<C extends Asker>(
  endpoint: ContextEndpoint,
  open: Prober<C>['open'],
  signal: AbortSignal = new AbortController().signal,
): Promise<C> {
  const store = new ContextStore(endpoint.env);
  const stored = store.read(endpoint.name);
  const isUnattended = endpoint.options.isUnattended === true;
  if (isUnattended && Math.abs(Date.now() - store.refusedAt(endpoint.name)) < REST_MS) {
    throw new ConnectionError(`context ${endpoint.name} has just refused the login`);
  }
  const search = new Search({ ...endpoint, open }, stored, signal);
  const found = await search.run();
  if (found === undefined) {
    if (
      isUnattended &&
      [...search.reasons.values()].some((reason) => reason.includes('Permission denied ('))
    ) {
      store.noteRefusal(endpoint.name, Date.now());
    }
    signal.throwIfAborted();
    throw new ConnectionError(nobodyAnswers(endpoint.name, stored, search));
  }
  const [first = ''] = search.order;
  for (const address of new Set([first, ...search.strangers])) {
    if (address !== found.address) {
      const reason = search.reasons.get(address) ?? 'does not answer';
      endpoint.options.warn?.(`Context ${endpoint.name} uses ${found.address}. ${address}: ${reason}`);
    }
  }
  if (found.kind === 'manager' && (found.address !== first || stored.ClusterID === undefined)) {
    remember(store, endpoint.name, { ...stored, ClusterID: found.clusterId, Preferred: found.address });
  }
  return found.client;
}

/** Asks every address, for `context create`. Questions of ssh come one after the other. */
export async function survey(
  prober: Prober<Asker>,
  addresses: readonly string[],
): Promise<readonly Finding<Asker>[]> {
  const ask = async (address: string, mayAsk: boolean) => {
    const signal = mayAsk ? new AbortController().signal : AbortSignal.timeout(ANSWER_LIMIT_MS);
    const finding = await probe(prober, address, { signal, mayAsk });
    finding.client?.close();
    return finding;
  };
  const findings: Finding<Asker>[] = [];
  for (const finding of await Promise.all(addresses.map((address) => ask(address, false)))) {
    findings.push(finding.kind === 'would-ask' ? await ask(finding.address, true) : finding);
  }
  return findings;
}

class Search<C extends Asker> {
  readonly order: readonly string[];
  /** Why an address was given up. */
  readonly reasons = new Map<string, string>();
  /** Managers of other clusters. */
  readonly strangers: string[] = [];
  /** Daemons that answer, but not for the cluster. */
  readonly daemons: string[] = [];
  private readonly prober: Prober<C>;
  private readonly stored: StoredContext;
  private readonly signal: AbortSignal;

  constructor(prober: Prober<C>, stored: StoredContext, signal: AbortSignal) {
    this.prober = prober;
    this.stored = stored;
    this.signal = signal;
    const { Addresses, Preferred } = stored;
    this.order = [...new Set([...Addresses.filter((one) => one === Preferred), ...Addresses])];
    // A mistake in the file is reported before a connection is made.
    for (const address of Addresses) {
      parseAddress(address, prober.options, prober.env);
    }
  }

  async run(): Promise<Reached<C> | undefined> {
    const { prober, signal } = this;
    while (this.reasons.size < this.order.length && !signal.aborted) {
      let finding = await this.race(this.order.filter((address) => !this.reasons.has(address)));
      if (finding?.kind === 'would-ask') {
        finding = await probe(prober, finding.address, { signal, mayAsk: true });
      }
      if (finding !== undefined && this.accepts(finding)) {
        return finding;
      }
    }
    return undefined;
  }

  /** Ends at the first address that is good, or for which ssh has a question. */
  private async race(addresses: readonly string[]): Promise<Finding<C> | undefined> {
    const ended = new AbortController();
    const end = () => ended.abort();
    const waiting = [...addresses];
    const running = new Map<string, Promise<Finding<C>>>();
    const start = (count: number) => {
      for (const address of waiting.splice(0, count)) {
        running.set(address, probe(this.prober, address, { signal: ended.signal, mayAsk: false }));
      }
    };
    const timers = [setTimeout(end, ANSWER_LIMIT_MS)];
    const headStart = new Promise<undefined>((resolve) => {
      timers.push(setTimeout(() => resolve(undefined), HEAD_START_MS));
    });
    this.signal.addEventListener('abort', end);
    try {
      for (start(1); running.size > 0;) {
        const finding = await Promise.race([...running.values(), ...(waiting.length > 0 ? [headStart] : [])]);
        if (finding === undefined) {
          start(waiting.length);
          continue;
        }
        running.delete(finding.address);
        if (finding.kind === 'would-ask' || this.accepts(finding)) {
          return finding;
        }
        start(1);
      }
      return undefined;
    } finally {
      timers.forEach(clearTimeout);
      this.signal.removeEventListener('abort', end);
      end();
      for (const late of await Promise.all(running.values())) {
        late.client?.close();
      }
    }
  }

  /** Otherwise it notes the reason, and closes the connection. */
  private accepts(finding: Finding<C>): finding is Reached<C> {
    const { address } = finding;
    if (finding.kind === 'manager') {
      if (finding.clusterId === (this.stored.ClusterID ?? finding.clusterId)) {
        return true;
      }
      this.strangers.push(address);
      this.reasons.set(address, `belongs to cluster ${finding.clusterId}, not to ${this.stored.ClusterID}`);
    } else if (finding.kind === 'daemon' && this.order.length === 1) {
      // There is nothing to choose, and the command may be `swarm init` or `doctor`.
      return true;
    } else {
      if (finding.kind === 'daemon') {
        this.daemons.push(address);
      }
      this.reasons.set(address, finding.reason);
    }
    finding.client?.close();
    return false;
  }
}

function nobodyAnswers(
  name: string,
  { Addresses }: StoredContext,
  { reasons, strangers, daemons: [daemon] }: Pick<Search<Asker>, 'reasons' | 'strangers' | 'daemons'>,
): string {
  const different = new Set(reasons.values());
  if (Addresses.length > 1 && different.size === 1 && daemon === undefined && strangers.length === 0) {
    return `each manager of context ${name} fails in the same way: ${[...different].join()}`;
  }
  const lines = [
    `no manager of context ${name} answers:`,
    ...Addresses.map((address) => `  ${address}: ${reasons.get(address)}`),
  ];
  if (daemon !== undefined) {
    lines.push(`To find out why, run \`skein -H ${daemon} doctor\``);
  }
  if (strangers.length > 0) {
    lines.push(`If the cluster was made anew, run \`skein context rm --force ${name}\`, and create it again`);
  }
  return lines.join('\n');
}

/** The command also works with a folder that cannot be written, and must not bring a removed context back. */
function remember(store: ContextStore, name: string, learned: StoredContext): void {
  try {
    if (store.read(name).Addresses.join() === learned.Addresses.join()) {
      store.write(name, learned);
    }
  } catch (error) {
    if (!(error instanceof CliError)) {
      throw error;
    }
  }
}
