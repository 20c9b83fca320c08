// A task can run in the network namespace of another service's task, as behind a VPN client. That one is its provider, and
// it is a guest. A container label names the provider. A guest's own network is `none`, so it never has another way out. Pure.
import { NETWORK_OF_LABEL } from '../api/compose_keys.ts';
import { CONTAINER_NAME_LABEL } from '../api/stack_labels.ts';
import type { Labels } from '../model/meta.ts';

export interface Provider {
  readonly kind: 'service' | 'container';
  readonly name: string;
}

/** Undefined when the label is absent or malformed. */
export function providerOf(labels: Labels): Provider | undefined {
  const [, kind, name] =
    /^(service|container):([a-zA-Z0-9][\w.-]{0,254})$/.exec(labels[NETWORK_OF_LABEL] ?? '') ?? [];
  return name === undefined ? undefined : { kind: kind === 'service' ? kind : 'container', name };
}

/** @param service its name and its labels */
export function isProvider(
  { kind, name }: Provider,
  service: { readonly name: string; readonly labels: Labels },
): boolean {
  return name === (kind === 'service' ? service.name : service.labels[CONTAINER_NAME_LABEL]);
}
