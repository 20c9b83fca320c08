// The names that let data and hostnames of a stack outlive its tasks. The command, the managers and the nodes must agree on
// them, and stored data depends on them. Pure.
import { createHash } from 'node:crypto';
import { posix } from 'node:path';

/** Of a volume that stands for an image's `VOLUME`. The value is its path in the container. */
export const IMAGE_VOLUME_LABEL = 'skein.image-volume';
/** Of a service: its image and the paths that this declares, one on each line. Absent: the deploy did not know them. */
export const IMAGE_PATHS_LABEL = 'skein.stack.image-volumes';
/** Of a volume on its node: the stack that created it has since called it external. */
export const EXTERNAL_LABEL = 'skein.stack.external';
/** Of a service. A slot ends the key, and the value is the hostname that its data knows. */
const HOSTNAME_LABEL_PREFIX = 'skein.stack.hostname.';

/** The id of a node is the longest slot. With that and a dash, a hostname has the 63 characters that it may have. */
const HOSTNAME_BASE_LENGTH = 37;
/** So many replicas of a service keep a hostname from before. Each costs a label. */
const MAX_KEPT_HOSTNAMES = 100;

type Labels = Readonly<Record<string, string>>;

export function slugOf(path: string): string {
  return (path.match(/[a-zA-Z0-9]+/g)?.join('-') ?? 'project').slice(0, 60);
}

/** The name has the kind in its digest, so the decision lasts as long as the volume. */
export function volumeName(stack: string, kind: string, path: string): string {
  return `${stack}_${slugOf(path)}-${digestOf(`${kind} ${path}`)}`;
}

export function shortName(stack: string, name: string): string {
  return name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
}

/** The source of a volume that has no name in the file. Each replica has its own. */
export function replicaVolume(stack: string, key: string, target: string, isGlobal: boolean): string {
  const name = volumeName(stack, 'anonymous', `${key}${target}`);
  return isGlobal ? name : `${name}-{{.Task.Slot}}`;
}

/** An image may spell a path in any way. Paths with a placeholder's braces or a line break fit no spec. */
export function imageTargets(paths: readonly string[]): readonly string[] {
  const targets = new Set(paths.map((path) => posix.resolve('/', path)));
  return [...targets].filter((target) => target !== '/' && !/\{\{|\n/.test(target)).sort();
}

/**
 * The hostname in the spec of a stateful service, such as `shop-db-1`, and the labels that it needs.
 * @param known by slot, the hostnames of replicas that have run without one
 */
export function lastingHostname(
  service: string,
  known: ReadonlyMap<string, string>,
): { readonly hostname: string; readonly labels: Labels } {
  const slug = slugOf(service).toLowerCase();
  const digest = digestOf(service);
  const base =
    slug.length <= HOSTNAME_BASE_LENGTH
      ? slug
      : `${slug.slice(0, HOSTNAME_BASE_LENGTH - digest.length)}${digest}`;
  const kept = [...known].slice(0, MAX_KEPT_HOSTNAMES);
  return {
    hostname:
      kept.length === 0
        ? `${base}-{{.Task.Slot}}`
        : `{{or (index .Service.Labels (print "${HOSTNAME_LABEL_PREFIX}" .Task.Slot)) (print "${base}-" .Task.Slot)}}`,
    labels: Object.fromEntries(kept.map(([slot, name]) => [HOSTNAME_LABEL_PREFIX + slot, name])),
  };
}

/** Such a hostname stays also while the service writes no data, because a later release may mount that data again. */
export function isLastingHostname(service: string, hostname: string | undefined): boolean {
  return [new Map(), new Map([['1', '']])].some(
    (known) => lastingHostname(service, known).hostname === hostname,
  );
}

export function hostnameLabels(labels: Labels = {}): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([key]) => key.startsWith(HOSTNAME_LABEL_PREFIX)));
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 6);
}
