// The container labels that only a node with the feature `compose-keys` acts on. Pure.
import type { Labels } from '../model/meta.ts';
import { POST_START_LABEL, PRE_STOP_LABEL } from './hooks.ts';
import { NETWORK_OF_LABEL } from './network_provider.ts';

/** With the key of a compose file that each stands for. */
const KEYS: ReadonlyMap<string, string> = new Map([
  [POST_START_LABEL, 'post_start'],
  [PRE_STOP_LABEL, 'pre_stop'],
  [NETWORK_OF_LABEL, 'network_mode'],
]);

export function composeKeysIn(labels: Labels): readonly { readonly label: string; readonly key: string }[] {
  return [...KEYS].filter(([label]) => label in labels).map(([label, key]) => ({ label, key }));
}
