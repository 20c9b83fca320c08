// Decides when a rotation of the root ends. Pure.
import { type RootCa, type RootRotation, trustedRoots } from '../../shared/model/cluster.ts';
import type { Node } from '../../shared/model/node.ts';

export type RotationStep =
  | { readonly action: 'none' }
  /** These nodes would be locked out without the old root. */
  | { readonly action: 'wait'; readonly nodes: readonly Node[] }
  | { readonly action: 'finish'; readonly next: RootRotation };

/** Only a node's own report counts, because a certificate that was issued may never have reached its disk. */
export function decideRotation(rootCa: RootCa, nodes: Iterable<Node>): RotationStep {
  if (rootCa.rotation === undefined) {
    return { action: 'none' };
  }
  const roots = trustedRoots(rootCa);
  const behind = [...nodes].filter(({ description }) => description?.trustRootPem !== roots);
  return behind.length > 0 ? { action: 'wait', nodes: behind } : { action: 'finish', next: rootCa.rotation };
}
