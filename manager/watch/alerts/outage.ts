// What a time without a leader is called in messages, and what a manager remembers of it. Pure.
import { plain } from '../../../shared/doctor/plain_line.ts';
import { START_DAEMON } from '../../../shared/doctor/finding.ts';
import { type AlertReport, WHOLE_CLUSTER } from '../../../shared/model/alert.ts';

const MAX_HOSTNAME_CHARACTERS = 100;

/** An outage of which this manager has told a channel. */
export interface ToldOutage {
  readonly since: number;
  /** When each channel last took a message about it. */
  readonly told: readonly { readonly channel: string; readonly at: number }[];
}

/** It outlives the process, because the way out of an outage may be a restart. */
export interface OutageMemory {
  read(): Promise<ToldOutage | undefined>;
  write(outage: ToldOutage | undefined): Promise<void>;
}

/** Its number is 0, because only a leader can count. @param silent the managers that do not answer this one */
export function outageReportOf(hostname: string, since: number, silent: readonly string[] = []): AlertReport {
  const missing = silent.map((one) => plain(one, MAX_HOSTNAME_CHARACTERS));
  const name = plain(hostname, MAX_HOSTNAME_CHARACTERS);
  const common = { isCritical: true, check: 'managers' };
  return {
    number: 0,
    title: 'the managers have no majority',
    subject: WHOLE_CLUSTER,
    isCritical: true,
    since,
    findings: [
      {
        ...common,
        node: missing.join(', '),
        problem: `Manager ${name} finds no leader: most managers are down, or it is cut off from them. Containers run on, but no task is replaced and no other alert is sent. Start the missing managers.`,
        commands: [START_DAEMON],
      },
      {
        ...common,
        node: name,
        problem: 'Only if most managers are gone for good, let this one go on alone.',
        commands: ['skein swarm init --force-new-cluster'],
      },
    ],
    omitted: 0,
    services: [],
  };
}
