// A stored grant for tests. Its id is made from its name.
import type { Grant, GrantSpec } from '../../shared/model/access.ts';

export function grantOf(name: string, over: Partial<GrantSpec> = {}): Grant {
  return {
    id: `id${name}`,
    meta: { version: 1, createdAt: 0, updatedAt: 0 },
    kind: 'grant',
    spec: { name, role: 'view', stacks: ['*'], sshKeys: [], endsAt: 0, createdBy: 'root', ...over },
  };
}
