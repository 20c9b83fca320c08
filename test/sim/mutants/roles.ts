// Defects of how a node becomes a manager or a worker.
import { CertificateKeeper } from '../../../daemon/node/certificate_keeper.ts';
import { type Method, type Mutant, patch } from './mutant.ts';

export const ROLE_MUTANTS: readonly Mutant[] = [
  {
    name: 'ignores a promotion in the middle of its demotion',
    rules: ['comes-to-rest'],
    seed: 8,
    histories: { faultKinds: ['promote', 'demote'] },
    breakIt: () => patch(CertificateKeeper.prototype, 'noteListed', () => (() => undefined) as Method),
  },
];
