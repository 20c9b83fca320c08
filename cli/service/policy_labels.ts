// Flags that Docker does not have. Each is stored as a label of the service, so that stack files can set it and updates by the
// docker command keep it.
import { list, text, unsigned } from '../flags/flag.ts';

export const POLICY_FLAGS = {
  canary: unsigned('Update this many tasks, then wait for promote or abort (default 0 = do not wait)'),
  'depends-on': list('Start tasks only when a service is ready (SERVICE[:started|healthy|completed])'),
  rebalance: text('Even out the replicas when a node joins or returns ("auto", "manual") (default "manual")'),
  schedule: text('Run as a job at these times ("0 3 * * *", "@daily", "@every 5m")'),
  'schedule-catch-up': text('Runs for times that an outage missed ("none", "once") (default "none")'),
  'schedule-overlap': text('If the last run has not ended ("skip", "replace", "allow") (default "skip")'),
  'time-zone': text('Time zone of the schedule (default "UTC")'),
  'update-deadline': text(
    'A new task fails the update unless it runs within this time (s|m|h)',
    undefined,
    'duration',
  ),
};

const LABELS: Readonly<Record<keyof typeof POLICY_FLAGS, string>> = {
  canary: 'skein.update.canary',
  'depends-on': 'skein.depends-on',
  rebalance: 'skein.rebalance',
  schedule: 'skein.schedule',
  'schedule-catch-up': 'skein.schedule.catch-up',
  'schedule-overlap': 'skein.schedule.overlap',
  'time-zone': 'skein.schedule.time-zone',
  'update-deadline': 'skein.update.deadline',
};

/** An empty value removes the label, and the labels of its options. */
export function applyPolicies(spec: Record<string, unknown>, flags: Readonly<Record<string, unknown>>): void {
  for (const [flag, label] of Object.entries(LABELS)) {
    const values = [flags[flag] ?? []].flat();
    if (values.length > 0) {
      const value = values.join(',');
      const present = Object.entries(spec['Labels'] ?? {});
      spec['Labels'] = Object.fromEntries(
        value === ''
          ? present.filter(([key]) => !`${key}.`.startsWith(`${label}.`))
          : [...present, [label, value]],
      );
    }
  }
}
