// What the page offers to its user. The daemon decides, so this only spares people a button that would be refused.
import { isAtLeast, matchesStack, type OwnAccessJson } from '../../shared/api/access.ts';

export interface Rights {
  readonly changesNodes: boolean;
  /** Actions and shells. The stack is empty for a service without one. */
  changes(stack: string): boolean;
  readsLogs(stack: string): boolean;
}

export const NO_RIGHTS: Rights = { changesNodes: false, changes: () => false, readsLogs: () => false };

export function rightsOf({ Role, Stacks }: OwnAccessJson, isReadOnly: boolean): Rights {
  const covers = (stack: string) =>
    Role === 'admin' || Stacks.some((pattern) => matchesStack(pattern, stack));
  return {
    changesNodes: !isReadOnly && Role === 'admin',
    changes: (stack) => !isReadOnly && isAtLeast(Role, 'deploy') && covers(stack),
    readsLogs: (stack) => covers(stack) || (Role === 'view' && Stacks.includes('*')),
  };
}
