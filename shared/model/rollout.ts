// What skein adds to Docker's updates: canaries and a deadline, which stand in labels, and the versions that a service remembers.
import { SkeinError } from '../errors.ts';
import { wholeDurationMs } from '../formats/duration.ts';
import { same } from './same.ts';
import type { Service, ServiceSpec, ServiceVersion, VersionContent } from './service.ts';
import { withExactData } from './secret.ts';

export const CANARY_LABEL = 'skein.update.canary';
export const DEADLINE_LABEL = 'skein.update.deadline';
/** A day. No task takes longer to start. */
const MAX_DEADLINE_MS = 86_400_000;

/** Replicas that an update replaces before it waits to be promoted. 0 means no wait; undefined when the label is malformed. */
export function canariesOf({ labels }: ServiceSpec): number | undefined {
  const text = labels[CANARY_LABEL] ?? '0';
  return /^\d{1,6}$/.test(text) ? Number(text) : undefined;
}

/** How long a new task may take until it runs, ms. 0 means no limit; undefined when the label is malformed. */
export function updateDeadlineMs({ labels }: ServiceSpec): number | undefined {
  const ms = wholeDurationMs(labels[DEADLINE_LABEL] ?? '0s');
  return ms !== undefined && ms <= MAX_DEADLINE_MS ? ms : undefined;
}

/** A forced update or new credentials make no new version. */
export function versionContent({ task, endpoint }: VersionContent): VersionContent {
  const { registryAuth: _, ...container } = task.container;
  return { task: { ...task, container, forceUpdate: 0 }, ...(endpoint !== undefined && { endpoint }) };
}

export function isSameVersion(a: VersionContent, b: VersionContent): boolean {
  return same(versionContent(a), versionContent(b));
}

/** Newest first. The present version is always among them, although it is stored only with the first change. */
export function versionsOf(
  { spec, meta, history = [] }: Service,
  now = meta.updatedAt,
): readonly ServiceVersion[] {
  if (history.some((version) => isSameVersion(version, spec))) {
    return history;
  }
  const number = (history[0]?.number ?? 0) + 1;
  return [{ ...versionContent(spec), number, createdAt: number === 1 ? meta.createdAt : now }, ...history];
}

/** The present spec with the content of an earlier version. */
export function specOfVersion(service: Service, number: number): ServiceSpec {
  const versions = versionsOf(service);
  const found = versions.find((version) => version.number === number);
  const { endpoint: _, task, ...rest } = service.spec;
  if (found === undefined) {
    const known = versions.map((version) => version.number).join(', ');
    throw new SkeinError('invalid', 'bad-rollback', `${rest.name} has no version ${number}: it has ${known}`);
  }
  const container = withExactData(found.task.container);
  return {
    ...rest,
    ...versionContent(found),
    task: { ...found.task, container, forceUpdate: task.forceUpdate },
  };
}
