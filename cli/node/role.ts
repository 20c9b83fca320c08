// What promote and demote have in common: a new role for nodes that do not have it yet.
import type { Context } from '../context.ts';
import { forEach } from '../each.ts';
import { changeNode } from './change.ts';

export function changeRole(
  { api, stdout }: Context,
  refs: readonly string[],
  role: 'manager' | 'worker',
  done: string,
): Promise<number> {
  return forEach(refs, async (ref) => {
    const { ID, Spec } = await changeNode(api, ref, (spec) =>
      spec.Role === role ? undefined : { ...spec, Role: role },
    );
    if (Spec.Role === role) {
      stdout.write(`Node ${ID} is already a ${role}.\n`);
    } else {
      stdout.write(role === 'manager' ? `Node ${ref} ${done}.\n` : `Manager ${ref} ${done}.\n`);
    }
  });
}
