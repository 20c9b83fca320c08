// Judges the grants: those that end soon, and a manager on which their keys cannot log in. Pure.
import type { Grant } from '../model/access.ts';
import type { SshProblem } from './facts.ts';
import { DAY_MS, type Finding, READ_LOG, spanText } from './finding.ts';

const NOTICE_MS = 14 * DAY_MS;
/** A grant for an afternoon is meant to end, so a short one is named only in this last part of its life. */
const NOTICE_PART_OF_LIFE = 0.2;

export const SSH_PROBLEM_TEXTS: Readonly<Record<SshProblem, readonly [problem: string, command: string]>> = {
  'no-account': ['It has no account skein.', 'skeind --add-ssh-account'],
  'foreign-account': [
    "Its account skein is somebody else's. Rename that first.",
    'usermod --login skein-user skein && skeind --add-ssh-account',
  ],
  'cannot-write': ['skeind cannot write their keys, and its log says why.', READ_LOG],
  'cannot-run': [
    'The account skein cannot read Node.js or skein. Install both outside private folders such as /root.',
    'namei -l "$(command -v node)" "$(command -v skeind)"',
  ],
};

export function checkSsh(found: SshProblem | undefined): readonly Omit<Finding, 'node'>[] {
  if (found === undefined) {
    return [];
  }
  const [reason, command] = SSH_PROBLEM_TEXTS[found];
  const problem = `Grants cannot log in on this manager. ${reason}`;
  return [
    { kind: 'grants-locked-out', severity: 'warning', check: 'access', aspect: 'ssh', problem, command },
  ];
}

export function* checkGrants(grants: readonly Grant[], now: number): Generator<Finding> {
  for (const { meta, spec } of grants) {
    const { name, endsAt } = spec;
    // The store's time, which dates the grant, may be ahead of its end.
    const lifeMs = endsAt > meta.createdAt ? endsAt - meta.createdAt : Infinity;
    if (endsAt === 0 || endsAt - now > Math.min(NOTICE_MS, lifeMs * NOTICE_PART_OF_LIFE)) {
      continue;
    }
    const about = { kind: 'grant-ends', check: 'access', node: '', aspect: `grant ${name}` } as const;
    yield endsAt > now
      ? {
          ...about,
          severity: 'warning',
          problem: `Grant ${name} ends in ${spanText(endsAt - now)}. To renew it, remove it and add it again.`,
          command: 'skein access ls',
        }
      : {
          ...about,
          severity: 'note',
          problem: `Grant ${name} ended ${spanText(now - endsAt)} ago.`,
          command: `skein access rm ${name}`,
        };
  }
}
