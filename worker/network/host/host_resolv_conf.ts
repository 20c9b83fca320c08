// The host's own resolv.conf. Names that the cluster does not know are forwarded to its servers. It changes while
// containers run. skeind's own DNS settings replace their lines of it.
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Clock } from '../../../shared/clock.ts';
import type { DnsConfig } from '../../../shared/model/container.ts';
import { once } from '../../../shared/once.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';

/** Longest time between two reads: containers may ask for thousands of names a second. */
const RECENT_MS = 1_000;
const RESOLVED_PATH = '/run/systemd/resolve/resolv.conf';

export class HostResolvConf {
  private readonly clock: Clock;
  private readonly path: string;
  private readonly dns: DnsConfig | undefined;
  private latest: { readonly at: number; readonly text: Promise<string> } | undefined;
  /** The servers that systemd-resolved asks, where the host's own file names only its stub on the loopback. */
  readonly behindStub = once((): HostResolvConf => new HostResolvConf({ clock: this.clock }, RESOLVED_PATH));

  constructor({ clock }: { readonly clock: Clock }, path = '/etc/resolv.conf', dns?: DnsConfig) {
    this.dns = dns;
    this.clock = clock;
    this.path = path;
  }

  /** Its text; empty if there is no such file. */
  read(): string {
    try {
      return this.withSettings(readFileSync(this.path, 'utf8'));
    } catch (error) {
      return this.withSettings(emptyWhenMissing(error));
    }
  }

  /** Its text, at most a second old. For use with every forwarded query. */
  recent(): Promise<string> {
    const now = this.clock.monotonic();
    if (this.latest === undefined || now - this.latest.at > RECENT_MS) {
      this.latest = {
        at: now,
        text: readFile(this.path, 'utf8')
          .catch(emptyWhenMissing)
          .then((text) => this.withSettings(text)),
      };
    }
    return this.latest.text;
  }

  private withSettings(text: string): string {
    const { nameservers = [], search = [], options = [] } = this.dns ?? {};
    const own = [
      ...nameservers.map((address) => `nameserver ${address}`),
      ...(search.length > 0 ? [`search ${search.join(' ')}`] : []),
      ...(options.length > 0 ? [`options ${options.join(' ')}`] : []),
    ];
    // `domain` is the older form of `search`.
    const keyword = (line: string) => line.replace(/\s.*/, '').replace('domain', 'search');
    const replaced = new Set(own.map(keyword));
    return [...own, ...text.split('\n').filter((line) => !replaced.has(keyword(line)))].join('\n');
  }
}

function emptyWhenMissing(error: unknown): string {
  if (hasErrno(error, 'ENOENT')) {
    return '';
  }
  throw error;
}
