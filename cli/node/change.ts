// Changes a node's spec. The managers also write nodes, so each try reads it again.
import type { Client } from '../client/client.ts';
import { untilInSequence } from '../client/out_of_sequence.ts';
import type { NodeSpec, SwarmNode } from '../client/types.ts';
import { getNode } from './self.ts';

/**
 * @param edit answers undefined if there is nothing to change
 * @returns the node as it was before
 */
export function changeNode(
  api: Client,
  ref: string,
  edit: (spec: NodeSpec) => NodeSpec | undefined,
): Promise<SwarmNode> {
  return untilInSequence(async () => {
    const node = await getNode(api, ref);
    const body = edit(node.Spec);
    if (body !== undefined) {
      await api.post(`/nodes/${node.ID}/update`, { query: { version: node.Version.Index }, body });
    }
    return node;
  });
}
