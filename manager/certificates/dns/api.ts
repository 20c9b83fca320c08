// What the DNS challenge needs of the world: a hook that changes records, and name servers that show them.
import type { DnsSettings } from '../../../shared/api/https_labels.ts';
import type { ChallengeRecord } from '../../../shared/model/certificate.ts';

export type TxtRecord = Pick<ChallengeRecord, 'name' | 'value'>;

/** Rejects with an OrderError whose message has no key. */
export type RunHook = (
  action: 'present' | 'cleanup',
  record: TxtRecord,
  settings: DnsSettings,
  signal: AbortSignal,
) => Promise<void>;

/** `unknown`: no name server of the zone answers. */
export type Sighting = 'shown' | 'missing' | 'unknown';

export interface NameServers {
  /** Where the CA looks for the record of this host: `_acme-challenge`, or the end of its CNAMEs. */
  recordName(host: string, settings: DnsSettings, signal: AbortSignal): Promise<string>;
  look(record: TxtRecord, settings: DnsSettings, signal: AbortSignal): Promise<Sighting>;
}
