// How a spec carries the keys of a compose file for which it has no field. Only a node with the feature `compose-keys` acts
// on these labels of the container. Pure.

/** Each of these two has a JSON list of `Hook`. */
export const POST_START_LABEL = 'skein.post-start';
export const PRE_STOP_LABEL = 'skein.pre-stop';
/** `service:NAME` with a service's full name, or `container:NAME` with its `container_name`. */
export const NETWORK_OF_LABEL = 'skein.network-of';
/** The driver option of an endpoint for `interface_name`. Earlier releases know it too. */
export const INTERFACE_NAME_OPTION = 'com.docker.network.endpoint.ifname';

export interface Hook {
  readonly command: readonly string[];
  /** `NAME=value`, besides the container's own. */
  readonly env?: readonly string[];
  readonly user?: string;
  readonly dir?: string;
  readonly privileged?: boolean;
}

/** With the key of a compose file that each stands for. */
const KEYS: ReadonlyMap<string, string> = new Map([
  [POST_START_LABEL, 'post_start'],
  [PRE_STOP_LABEL, 'pre_stop'],
  [NETWORK_OF_LABEL, 'network_mode'],
]);

export function composeKeysIn(
  labels: Readonly<Record<string, string>>,
): readonly { readonly label: string; readonly key: string }[] {
  return [...KEYS].filter(([label]) => label in labels).map(([label, key]) => ({ label, key }));
}
