// The labels by which a deploy tells the managers what a compose file means. Most are labels of the service.

export const COMPOSE_LABEL = 'skein.compose';
/** One more name of the service's container, for `exec`, `logs` and the like. */
export const CONTAINER_NAME_LABEL = 'skein.container-name';
/** The service's key in the file, if the service's name does not end with it. */
export const SERVICE_KEY_LABEL = 'skein.service-key';
/** The id of an image that no registry has. */
export const IMAGE_ID_LABEL = 'skein.stack.image-id';
/** Digests of the sources from which the service's image was built. */
export const RECIPE_LABEL = 'skein.stack.recipe';
/** Addresses with commas. Each becomes the virtual IP on the network whose subnet has it. */
export const VIRTUAL_IPS_LABEL = 'skein.virtual-ips';
/** Names of the services that share data with this one, with commas. */
export const DATA_GROUP_LABEL = 'skein.data-group';
/** `true`: the file has no `update_config`, so the spec's stop-first does not bind a drain or a rebalance. */
export const DEFAULT_ORDER_LABEL = 'skein.stack.default-order';
/** The service keeps its spec, and runs no task. On a task: it ended with such a stop, and is replaced at the start. */
export const STOPPED_LABEL = 'skein.stopped';
/** The names of the jobs, with commas, for which a service no longer waits after a rollback. The next deploy removes it. */
export const SKIPPED_JOBS_LABEL = 'skein.stack.skipped-jobs';
/** Of the container. The target of a tmpfs mount ends the key, and the value has its further options with commas. */
export const TMPFS_LABEL_PREFIX = 'skein.tmpfs.';
/** The options that such a label can give. */
export const TMPFS_OPTION =
  /^(?:exec|suid|dev|(?:no|rel|strict|nodir)atime|(?:uid|gid)=\d{1,10}|nr_inodes=\d{1,15}[kmg]?|size=\d{1,3}%)$/;

type Labelled = { readonly labels: Readonly<Record<string, string>> };

/** True if the service was deployed in the order of its dependencies, and restarts by Compose's rules. */
export function followsCompose({ labels }: Labelled): boolean {
  return labels[COMPOSE_LABEL] === 'true';
}

export function isStoppedByUser({ labels }: Labelled): boolean {
  return labels[STOPPED_LABEL] === 'true';
}

export function listInLabel({ labels }: Labelled, key: string): readonly string[] {
  return (labels[key] ?? '').split(',').flatMap((entry) => entry.trim() || []);
}
