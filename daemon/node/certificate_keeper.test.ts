// When a certificate is renewed and when a role is taken up, on a virtual clock.
import { describe, expect, it } from 'vitest';
import { CurrentIdentity, type Identity } from '../../shared/identity/identity.ts';
import { silentLogger } from '../../shared/log.ts';
import type { NodeRole } from '../../shared/model/node.ts';
import { settle, VirtualClock } from '../../test/support/virtual_clock.ts';
import { CertificateKeeper } from './certificate_keeper.ts';

const FAR_MS = 1_000_000;

interface Answering {
  readonly listed?: boolean;
  /** How long an answer takes. */
  readonly answerMs?: number;
  /** How often a role cannot be taken up. */
  readonly failures?: number;
}

/** A keeper whose managers answer with these roles in turn; undefined refuses. The last one stays. */
function keep(
  start: NodeRole,
  answers: (NodeRole | undefined)[],
  { listed = start === 'manager', answerMs = 0, failures = 0 }: Answering = {},
) {
  let failing = failures;
  const clock = new VirtualClock();
  const identity = new CurrentIdentity({ nodeId: 'n1', role: start } as Identity);
  const told: string[] = [];
  const keeper = new CertificateKeeper(
    {
      clock,
      log: silentLogger,
      identity,
      renewals: {
        renew: async (before) => {
          const role = answers.length > 1 ? answers.shift() : answers[0];
          if (role === undefined) {
            throw new Error('still a member of the managers');
          }
          if (answerMs > 0) {
            await clock.sleep(answerMs);
          }
          told.push(`renewed as ${role}`);
          return { ...before, role, rootPem: 'next' };
        },
        renewAt: () => clock.now() + FAR_MS,
      },
      save: async () => undefined,
      managers: () => ['192.0.2.1:2377'],
      onRole: async (role) => {
        if (failing > 0) {
          failing -= 1;
          throw new Error('no space left on the device');
        }
        told.push(`takes up ${role}`);
      },
    },
    { listed },
  );
  keeper.start();
  const advance = async (ms: number): Promise<string[]> => {
    await clock.advance(ms);
    await settle();
    return told.splice(0);
  };
  return { keeper, advance };
}

describe('the certificate keeper', () => {
  it('renews at once for other roots, retries until it has them, and then rests', async () => {
    const { keeper, advance } = keep('worker', [undefined, 'worker']);
    keeper.noteDesiredRoots('next');
    expect(await advance(0)).toEqual([]);
    expect(await advance(500)).toEqual(['renewed as worker']);
    keeper.noteDesiredRoots('next');
    expect(await advance(60_000)).toEqual([]);
  });

  it('renews in time, and keeps the role', async () => {
    const { advance } = keep('worker', ['worker']);
    expect(await advance(FAR_MS - 1)).toEqual([]);
    expect(await advance(2)).toEqual(['renewed as worker']);
  });

  it('a promoted worker renews at once and takes up the role', async () => {
    const { keeper, advance } = keep('worker', ['manager']);
    keeper.noteDesiredRole('manager', false);
    expect(await advance(10)).toEqual(['renewed as manager', 'takes up manager']);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(60_000)).toEqual([]);
  });

  it('a manager that raft removed before its process began takes up its role again', async () => {
    const { keeper, advance } = keep('manager', ['manager'], { listed: false });
    keeper.noteDesiredRole('manager', false);
    expect(await advance(15_000)).toEqual([]);
    keeper.noteDesiredRole('manager', false);
    expect(await advance(6_000)).toEqual(['renewed as manager', 'takes up manager']);
  });

  it('a promoted worker gets the full time to appear in the list of managers', async () => {
    const { keeper, advance } = keep('worker', ['manager'], { listed: false });
    keeper.noteDesiredRole('worker', false);
    expect(await advance(19_500)).toEqual([]);
    keeper.noteDesiredRole('manager', false);
    expect(await advance(2_000)).toEqual(['renewed as manager', 'takes up manager']);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(60_000)).toEqual([]);
  });

  it('a worker that is in no list of managers stays a worker', async () => {
    const { keeper, advance } = keep('worker', ['worker'], { listed: false });
    keeper.noteDesiredRole('worker', false);
    expect(await advance(60_000)).toEqual([]);
  });

  it('a demoted manager becomes a worker when raft has removed it', async () => {
    const { keeper, advance } = keep('manager', [undefined, 'worker']);
    keeper.noteDesiredRole('worker', true);
    expect(await advance(10)).toEqual([]);
    expect(await advance(500)).toEqual(['renewed as worker', 'takes up worker']);
  });

  it('a renewal because of age during a demotion changes no role', async () => {
    const { keeper, advance } = keep('manager', ['manager', 'worker']);
    keeper.noteDesiredRole('worker', true);
    expect(await advance(10)).toEqual(['renewed as manager']);
    expect(await advance(500)).toEqual(['renewed as worker', 'takes up worker']);
  });

  it('a manager that is promoted again before raft removed it stays', async () => {
    const { keeper, advance } = keep('manager', [undefined, 'manager']);
    keeper.noteDesiredRole('worker', true);
    await advance(10);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(5_000)).toEqual(['renewed as manager']);
  });

  it('a manager that raft removed and that is promoted again joins the managers again', async () => {
    const { keeper, advance } = keep('manager', [undefined, 'manager']);
    keeper.noteDesiredRole('worker', true);
    await advance(10);
    keeper.noteDesiredRole('manager', false);
    expect(await advance(500)).toEqual(['renewed as manager']);
    expect(await advance(2_600)).toEqual(['renewed as manager', 'takes up manager']);
    // A list from before it was let in again says nothing new.
    keeper.noteDesiredRole('manager', false);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(5_000)).toEqual([]);
  });

  it('renewals run one at a time, and each role is taken up', async () => {
    const { keeper, advance } = keep('manager', ['worker', 'manager'], { answerMs: 100 });
    keeper.noteDesiredRole('worker', true);
    expect(await advance(50)).toEqual([]);
    keeper.noteDesiredRole('worker', false);
    keeper.noteDesiredRole('manager', false);
    expect(await advance(60)).toEqual(['renewed as worker', 'takes up worker']);
    expect(await advance(700)).toEqual(['renewed as manager', 'takes up manager']);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(60_000)).toEqual([]);
  });

  it('the keeper tries a role again that could not be taken up', async () => {
    const { keeper, advance } = keep('worker', ['manager'], { failures: 1 });
    keeper.noteDesiredRole('manager', false);
    expect(await advance(10)).toEqual(['renewed as manager']);
    expect(await advance(500)).toEqual(['renewed as manager', 'takes up manager']);
  });

  it('a manager that missed its demotion and its promotion joins again', async () => {
    const { keeper, advance } = keep('manager', ['manager']);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(1_000)).toEqual([]);
    keeper.noteDesiredRole('manager', false);
    expect(await advance(3_010)).toEqual(['renewed as manager', 'takes up manager']);
  });

  it.each([100, 3_050])('a manager that is listed again after %i ms keeps its log', async (ms) => {
    const { keeper, advance } = keep('manager', ['manager'], { answerMs: 80 });
    keeper.noteDesiredRole('manager', false);
    expect(await advance(ms)).toEqual([]);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(60_000)).not.toContain('takes up manager');
  });

  it('a demoted manager renews as soon as the list lacks it', async () => {
    const { keeper, advance } = keep('manager', [undefined, 'worker']);
    keeper.noteDesiredRole('worker', true);
    await advance(10);
    keeper.noteDesiredRole('worker', false);
    expect(await advance(10)).toEqual(['renewed as worker', 'takes up worker']);
  });

  it('a manager that has just joined stays before it is in the list', async () => {
    const { keeper, advance } = keep('manager', ['manager'], { listed: false });
    keeper.noteDesiredRole('manager', undefined);
    keeper.noteDesiredRole('manager', false);
    expect(await advance(5_000)).toEqual([]);
    keeper.noteDesiredRole('manager', true);
    expect(await advance(60_000)).toEqual([]);
  });
});
