// A DNS provider in memory. Like acme.sh's hook for nsupdate, it removes all records of a name at once.
import type { NameServers, RunHook, Sighting, TxtRecord } from '../dns/api.ts';
import { OrderError } from '../errors.ts';

export class FakeDns implements NameServers {
  readonly records = new Map<string, readonly string[]>();
  /** Each call of the hook: its action and its keys. */
  readonly calls: string[] = [];
  /** The account has only this zone. */
  zone = 'example.com';
  /** What the name servers say, in place of the truth. */
  sighting: Sighting | undefined;
  /** Runs after the change, and may throw. */
  afterHook: (action: string) => unknown = () => undefined;

  readonly runHook: RunHook = async (action, { name, value }, { keys }) => {
    this.calls.push(`${action} ${keys}`.trim());
    if (!name.endsWith(this.zone)) {
      throw new OrderError('unavailable', 'the hook knows no such zone');
    }
    if (action === 'present') {
      this.records.set(name, [...(this.records.get(name) ?? []), value]);
    } else {
      this.records.delete(name);
    }
    await this.afterHook(action);
  };

  recordsOf(host: string): readonly string[] {
    return this.records.get(nameOf(host)) ?? [];
  }

  async recordName(host: string): Promise<string> {
    return nameOf(host);
  }

  async look({ name, value }: TxtRecord): Promise<Sighting> {
    return this.sighting ?? (this.records.get(name)?.includes(value) ? 'shown' : 'missing');
  }
}

function nameOf(host: string): string {
  return `_acme-challenge.${host.replace('*.', '')}`;
}
