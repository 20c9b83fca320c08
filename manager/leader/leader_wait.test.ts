import { describe, expect, it } from 'vitest';
import { SkeinError } from '../../shared/errors.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { connectionLost, leaderMoved, noLeader } from '../../shared/rpc/errors.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { waitingForLeader } from './leader_wait.ts';
import type { RaftStatus } from '../raft/api.ts';
import { raftStarting } from '../raft/errors.ts';

interface Books {
  listBooks(request: { readonly by: string }, context: CallContext): Promise<string>;
  addBook(request: { readonly by: string }, context: CallContext): Promise<string>;
}

const unary = { kind: 'unary', path: '', allow: [], timeoutMs: 1 } as const;
const codec = {
  encodeRequest: () => Buffer.alloc(0),
  decodeRequest: () => ({ by: '' }),
  encodeResponse: () => Buffer.alloc(0),
  decodeResponse: () => '',
};
const methods = { listBooks: { ...unary, ...codec, isRead: true as const }, addBook: { ...unary, ...codec } };

class FakeRaft {
  leaderId = 2;
  private readonly listeners = new Set<(status: RaftStatus) => void>();

  status(): RaftStatus {
    const rest = { role: 'follower', term: 1, committed: 1, applied: 1, members: [], active: [] } as const;
    return { raftId: 1, leaderId: this.leaderId, ...rest };
  }

  onStatus(listener: (status: RaftStatus) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  onLeadership(): () => void {
    return () => undefined;
  }

  name(leaderId: number): void {
    this.leaderId = leaderId;
    for (const listener of this.listeners) {
      listener(this.status());
    }
  }
}

/** Raft names leader 2 at first, whose answer is `atLeader2`. Leader 3 always answers. */
function setUp(atLeader2: (signal: AbortSignal) => Promise<string>) {
  const raft = new FakeRaft();
  const clock = new VirtualClock();
  const call = async (_: { readonly by: string }, { signal }: CallContext): Promise<string> =>
    raft.leaderId === 3 ? 'from 3' : await atLeader2(signal);
  const service = waitingForLeader<Books>(methods, { listBooks: call, addBook: call }, { raft, clock });
  return { raft, clock, service };
}

const context = (more: Partial<CallContext> = {}): CallContext => ({
  peer: { kind: 'local' },
  signal: new AbortController().signal,
  ...more,
});

/** Like a call to a dead host: no answer until the caller gives up. */
function silent(signal: AbortSignal): Promise<string> {
  return new Promise((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
}

describe('a call that reads', () => {
  it('is retried when its leader died and raft names another one', async () => {
    const { raft, service } = setUp(silent);
    const answer = service.listBooks({ by: 'a' }, context());
    await Promise.resolve();
    raft.name(0);
    raft.name(3);
    expect(await answer).toBe('from 3');
  });

  it('is retried at the next leader when its connection broke', async () => {
    const { raft, service } = setUp(async () => {
      throw connectionLost('h1:2377', 'dropped');
    });
    const answer = service.listBooks({ by: 'a' }, context());
    await new Promise(setImmediate);
    raft.name(3);
    expect(await answer).toBe('from 3');
  });

  it('ends when its caller gives up', async () => {
    const { service } = setUp(silent);
    const caller = new AbortController();
    const answer = service.listBooks({ by: 'a' }, context({ signal: caller.signal }));
    caller.abort(new SkeinError('unavailable', 'cancelled', 'gave up'));
    await expect(answer).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('is not retried here when another manager forwarded it', async () => {
    const { service } = setUp(async () => {
      throw connectionLost('h1:2377', 'dropped');
    });
    const answer = service.listBooks({ by: 'a' }, context({ forwarded: true }));
    await expect(answer).rejects.toMatchObject({ code: 'connection-lost' });
  });
});

describe('a call that changes something', () => {
  it('waits for a leader when there is none', async () => {
    const { raft, service } = setUp(async () => {
      throw noLeader();
    });
    const answer = service.addBook({ by: 'a' }, context());
    await new Promise(setImmediate);
    raft.name(3);
    expect(await answer).toBe('from 3');
  });

  it.each([
    ['had stepped down already', leaderMoved('')],
    ['has restarted and still reads its log', raftStarting()],
  ])('is retried when its leader %s', async (_, refusal) => {
    const { raft, service } = setUp(async () => {
      throw refusal;
    });
    const answer = service.addBook({ by: 'a' }, context());
    await new Promise(setImmediate);
    raft.name(3);
    expect(await answer).toBe('from 3');
  });

  it('is not retried here when another manager forwarded it', async () => {
    const { service } = setUp(async () => {
      throw leaderMoved('');
    });
    const answer = service.addBook({ by: 'a' }, context({ forwarded: true }));
    await expect(answer).rejects.toMatchObject({ code: 'leader-moved' });
  });

  it('is not retried after a broken connection: the leader may have carried it out', async () => {
    const { service } = setUp(async () => {
      throw connectionLost('h1:2377', 'dropped');
    });
    await expect(service.addBook({ by: 'a' }, context())).rejects.toMatchObject({ code: 'connection-lost' });
  });
});
