// A connection to one address. It connects when first needed, and again after a loss. When nothing answers, calls
// fail fast with a clear error. A new certificate does not disturb running calls.
import type { Clock } from '../clock.ts';
import { SkeinError } from '../errors.ts';
import { addressOf, ClientLink, type LinkDependencies, type LinkOptions } from './client_link.ts';
import type { TrustCredentials } from './tls/credentials.ts';
import { MAX_FORMER_CLIENTS, RECONNECT_PAUSE_MS } from './limits.ts';

export class RpcConnection {
  private readonly dependencies: LinkDependencies;
  private readonly options: LinkOptions;
  private readonly unsubscribe: (() => void) | undefined;
  private link: ClientLink | undefined;
  /** Links that were given up while they had calls, oldest first. */
  private former: readonly ClientLink[] = [];
  private closed = false;

  constructor(dependencies: LinkDependencies, options: LinkOptions) {
    const { target } = options;
    this.dependencies = dependencies;
    this.options = options;
    if (target.kind === 'tcp' && target.trust.kind === 'member') {
      this.unsubscribe = target.trust.identity.onChange(() => this.dropLink());
    }
  }

  get address(): string {
    return addressOf(this.options.target);
  }

  get clock(): Clock {
    return this.dependencies.clock;
  }

  /**
   * The link for a new call, which the caller must `leave` afterwards. It may still be connecting, or have just failed.
   * @throws SkeinError `connection-closed`
   */
  enter(): ClientLink {
    if (this.closed) {
      throw new SkeinError(
        'unavailable',
        'connection-closed',
        `the connection to ${this.address} was closed here`,
      );
    }
    const failedAt = this.link?.failedAt;
    if (
      this.link?.isOver ||
      (failedAt !== undefined && this.clock.monotonic() - failedAt >= RECONNECT_PAUSE_MS)
    ) {
      this.dropLink();
    }
    this.link ??= new ClientLink(this.dependencies, this.options);
    this.link.enter();
    return this.link;
  }

  /** The facts in the server's newest certificate, verified or not; undefined for unix sockets. */
  serverFacts(): ReturnType<TrustCredentials['serverFacts']> {
    return this.link?.credentials?.serverFacts();
  }

  /** Closes the connection when its running calls have ended. New calls fail. */
  close(): void {
    this.closed = true;
    this.unsubscribe?.();
    this.dropLink();
  }

  /** Ends all running calls, without another byte to the server. The next call connects again. */
  cut(): void {
    this.dropLink();
    for (const link of this.former) {
      link.cut();
    }
  }

  /** Makes the next call connect again. Running calls continue with the certificate with which they began. */
  private dropLink(): void {
    const { link } = this;
    if (link === undefined) {
      return;
    }
    this.link = undefined;
    link.giveUp();
    const used = [...this.former, link].filter(({ isUsed }) => isUsed);
    for (const old of used.slice(0, -MAX_FORMER_CLIENTS)) {
      old.cut();
    }
    this.former = used.slice(-MAX_FORMER_CLIENTS);
  }
}
