// What promote and demote have in common: a new role for nodes that do not have it yet.
import { untilInSequence } from '../client/out_of_sequence.ts';
import type { Context } from '../context.ts';
import { forEach } from '../each.ts';
import { getNode } from './self.ts';

export function changeRole(
  { api, stdout }: Context,
  refs: readonly string[],
  role: 'manager' | 'worker',
  done: string,
): Promise<number> {
  const change = async (ref: string) => {
    const node = await getNode(api, ref);
    if (node.Spec.Role === role) {
      stdout.write(`Node ${node.ID} is already a ${role}.\n`);
      return;
    }
    await api.post(`/nodes/${node.ID}/update`, {
      query: { version: node.Version.Index },
      body: { ...node.Spec, Role: role },
    });
    stdout.write(role === 'manager' ? `Node ${ref} ${done}.\n` : `Manager ${ref} ${done}.\n`);
  };
  // A demoted leader causes an election, and the new one writes the other managers.
  return forEach(refs, (ref) => untilInSequence(() => change(ref)));
}
