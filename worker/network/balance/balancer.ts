// What a balancer must do. Two programs balance by the same desired state. `nft` needs only the namespace's table.
// `ipvs` (ipvs_balancer.ts) sets marks in that table and programs IPVS services.
import type { DesiredBalance } from '../desired/balance.ts';
import { type BalanceRules, nftBalanceRules } from '../table/nft_balance.ts';

export type BalancerProgram = 'nft' | 'ipvs';

export interface Balancer {
  readonly program: BalancerProgram;
  /** The program's part of the namespace's nft table. */
  rules(balance: DesiredBalance): BalanceRules;
  /** Brings everything outside the table to the desired state. Compares with the last call, or reads the kernel. */
  reconcile(namespacePath: string, balance: DesiredBalance): void;
  /** How the kernel differs from the desired state, one line each. `reconcile` repairs it. */
  differences(namespacePath: string, balance: DesiredBalance): string[];
  /** The namespace is new or gone: forgets what was applied there. */
  forget(namespacePath: string): void;
}

export const nftBalancer: Balancer = {
  program: 'nft',
  rules: nftBalanceRules,
  reconcile: () => undefined,
  differences: () => [],
  forget: () => undefined,
};
