// The host's own resolv.conf. Names that the cluster does not know are forwarded to its servers. It changes while
// containers run.
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Clock } from '../../../shared/clock.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';

/** Longest time between two reads: containers may ask for thousands of names a second. */
const RECENT_MS = 1_000;

export class HostResolvConf {
  private readonly clock: Clock;
  private readonly path: string;
  private latest: { readonly at: number; readonly text: Promise<string> } | undefined;

  constructor({ clock }: { readonly clock: Clock }, path = '/etc/resolv.conf') {
    this.clock = clock;
    this.path = path;
  }

  /** Its text; empty if there is no such file. */
  read(): string {
    try {
      return readFileSync(this.path, 'utf8');
    } catch (error) {
      return emptyWhenMissing(error);
    }
  }

  /** Its text, at most a second old. For use with every forwarded query. */
  recent(): Promise<string> {
    const now = this.clock.monotonic();
    if (this.latest === undefined || now - this.latest.at > RECENT_MS) {
      this.latest = { at: now, text: readFile(this.path, 'utf8').catch(emptyWhenMissing) };
    }
    return this.latest.text;
  }
}

function emptyWhenMissing(error: unknown): string {
  if (hasErrno(error, 'ENOENT')) {
    return '';
  }
  throw error;
}
