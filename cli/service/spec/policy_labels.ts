// Flags that Docker does not have. Each is stored as a label, so that stack files can set it and updates by the docker command
// keep it. A flag whose change must replace the tasks is a label of the container, any other one of the service.
import { list, text, toggle, unsigned } from '../../flags/flag.ts';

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

export const POLICY_LABELS: Readonly<Record<keyof typeof POLICY_FLAGS, string>> = {
  canary: 'skein.update.canary',
  'depends-on': 'skein.depends-on',
  rebalance: 'skein.rebalance',
  schedule: 'skein.schedule',
  'schedule-catch-up': 'skein.schedule.catch-up',
  'schedule-overlap': 'skein.schedule.overlap',
  'time-zone': 'skein.schedule.time-zone',
  'update-deadline': 'skein.update.deadline',
};

export const CONTAINER_FLAGS = {
  device: list('Add a host device to the containers, if the swarm allows it'),
  ipc: text('IPC namespace to use, if the swarm allows it ("host", "private")'),
  pid: text('PID namespace to use, if the swarm allows it ("host", "private")'),
  privileged: toggle('Give extended privileges to the containers, if the swarm allows it'),
  'ready-cmd': text('Command that must succeed for a task to get traffic. A failure restarts nothing'),
  'ready-interval': text('Time between readiness checks (ms|s|m|h) (default 5s)', undefined, 'duration'),
  'ready-retries': unsigned('Consecutive failures that take a task out of the balancing (default 3)'),
  'ready-timeout': text(
    'Maximum time for one readiness check (ms|s|m|h) (default 5s)',
    undefined,
    'duration',
  ),
  'shm-size': text('Size of /dev/shm', undefined, 'bytes'),
};

export const CONTAINER_LABELS: Readonly<Record<keyof typeof CONTAINER_FLAGS, string>> = {
  device: 'skein.devices',
  ipc: 'skein.ipc',
  pid: 'skein.pid',
  privileged: 'skein.privileged',
  'ready-cmd': 'skein.ready',
  'ready-interval': 'skein.ready.interval',
  'ready-retries': 'skein.ready.retries',
  'ready-timeout': 'skein.ready.timeout',
  'shm-size': 'skein.shm-size',
};

/** An empty value or a switch that is off removes the label, and the labels of its options. */
export function withLabel(labels: unknown, label: string, flagValue: unknown): Record<string, unknown> {
  const value = flagValue === false ? '' : [flagValue].flat().join(',');
  const present = Object.entries(labels ?? {});
  return Object.fromEntries(
    value === ''
      ? present.filter(([key]) => !`${key}.`.startsWith(`${label}.`))
      : [...present, [label, value]],
  );
}
