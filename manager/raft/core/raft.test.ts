// The behaviour of the core as transcripts: who sends what to whom. `t` is the term, `i@t` an entry.
import { describe, expect, it } from 'vitest';
import { Group, member } from './test/group.ts';

describe('an election', () => {
  it('begins with a pre-vote, then asks for votes, and ends with a no-op of the new term', () => {
    const group = new Group(3);
    group.tick([1], 11);
    group.deliver();
    expect(group.transcript()).toEqual([
      '1>2 pre-vote t1 last 0@0',
      '1>3 pre-vote t1 last 0@0',
      '2>1 pre-vote-response t1 yes',
      '3>1 pre-vote-response t1 yes',
      '1>2 vote t1 last 0@0',
      '1>3 vote t1 last 0@0',
      '2>1 vote-response t1 yes',
      '3>1 vote-response t1 yes',
      '1>2 append t1 1-1 after 0@0 commit 0',
      '1>3 append t1 1-1 after 0@0 commit 0',
      '2>1 append-response t1 1',
      '3>1 append-response t1 1',
    ]);
    expect(group.core(1).status()).toMatchObject({ role: 'leader', term: 1, committed: 1 });
  });

  it('waits longer with patience for a silent leader, but not for one whose connection ended', () => {
    const group = lead(new Group(3));
    const roles = () => [1, 2, 3].map((id) => group.core(id).status().role);
    group.down.add(1);
    group.tick([1, 2, 3], 45, 5);
    expect(roles()).toEqual(['leader', 'follower', 'follower']);
    group.core(2).reportUnreachable(1);
    group.tick([2], 8, 5);
    expect(roles()).toEqual(['leader', 'pre-candidate', 'follower']);
    group.tick([1, 3], 60, 5);
    expect(roles()).toEqual(['follower', 'pre-candidate', 'pre-candidate']);
  });

  it('counts and sends a vote only when it is on disk', () => {
    const group = new Group(3);
    group.slowDisks.add(1).add(2);
    group.down.add(3);
    group.tick([1], 11);
    group.deliver();
    expect(group.core(1).status().role).toBe('candidate');
    expect(group.transcript()).not.toContain('2>1 vote-response t1 yes');
    group.finishWrite(2);
    group.deliver();
    expect(group.core(1).status().role).toBe('candidate');
    group.finishWrite(1);
    expect(group.core(1).status().role).toBe('leader');
  });

  it('keeps its term while a member is cut off, and the return of that member disturbs nobody', () => {
    const group = lead(new Group(3));
    group.down.add(3);
    for (let time = 0; time < 60; time += 1) {
      group.run(1);
      group.tick([3]);
    }
    expect(group.core(3).status()).toMatchObject({ role: 'pre-candidate', term: 1 });
    group.down.clear();
    group.run(25);
    expect(group.core(1).status()).toMatchObject({ role: 'leader', term: 1 });
    expect(group.core(3).status()).toMatchObject({ role: 'follower', term: 1, leader: 1 });
  });

  it('is refused by members that hear from their leader, even at a higher term', () => {
    const group = lead(new Group(3));
    group.transcript();
    const stranger = {
      kind: 'vote',
      from: 3,
      to: 2,
      term: 9,
      lastIndex: 99,
      lastTerm: 9,
      force: false,
    } as const;
    group.do(2, (core) => core.step(stranger));
    expect(group.transcript()).toEqual([]);
    expect(group.core(2).status().term).toBe(1);
  });

  it('gets one vote of each member in a term', () => {
    const group = new Group(3);
    for (const from of [2, 3]) {
      group.do(1, (core) =>
        core.step({ kind: 'vote', from, to: 1, term: 1, lastIndex: 0, lastTerm: 0, force: false }),
      );
    }
    expect(group.transcript()).toEqual(['1>2 vote-response t1 yes', '1>3 vote-response t1 no']);
  });

  it('comes soon when a majority cannot reach the leader', () => {
    const group = lead(new Group(3));
    group.down.add(1);
    group.do(2, (core) => core.reportUnreachable(1));
    group.tick([2], 4);
    group.deliver();
    // Member 3 has heard from its leader lately.
    expect(group.core(2).status().role).toBe('pre-candidate');
    group.do(3, (core) => core.reportUnreachable(1));
    group.tick([3], 4);
    group.deliver();
    expect(group.core(3).status()).toMatchObject({ role: 'leader', term: 2 });
  });

  it.each([[[3, 2]], [[2, 3, 2]]])(
    "needs no tick when members %j find the leader's host silent in turn",
    (reports) => {
      const group = lead(new Group(3));
      group.down.add(1);
      for (const id of reports) {
        group.do(id, (core) => core.reportSilent(1));
        group.deliver();
      }
      expect(group.core(2).status()).toMatchObject({ role: 'leader', term: 2 });
    },
  );

  it("does not come when one member is wrong about the leader's host", () => {
    const group = lead(new Group(3));
    group.do(2, (core) => core.reportSilent(1));
    group.tick([2], 1);
    group.deliver();
    group.run(1);
    expect(group.core(2).status()).toMatchObject({ role: 'follower', leader: 1, term: 1 });
  });

  it('does not come when only messages to the leader get lost', () => {
    const group = lead(new Group(3));
    for (let time = 0; time < 30; time += 1) {
      for (const id of [2, 3]) {
        group.do(id, (core) => core.reportUnreachable(1));
      }
      group.run(2);
    }
    expect(group.core(1).status()).toMatchObject({ role: 'leader', term: 1 });
    expect(group.core(2).status()).toMatchObject({ role: 'follower', leader: 1 });
  });

  it('is possible again when the leader hears from no majority and steps down', () => {
    const group = lead(new Group(3));
    group.down.add(2).add(3);
    group.run(10);
    expect(group.core(1).status().role).toBe('leader');
    group.run(10);
    expect(group.core(1).status()).toMatchObject({ role: 'follower', leader: 0 });
    expect(group.propose(1, 'x')).toEqual({ ok: false, reason: 'not-leader' });
  });
});

describe('membership', () => {
  it('makes a learner a voter when it has caught up', () => {
    const group = lead(new Group(1));
    group.propose(1, 'a');
    group.do(1, (core) => core.proposeChange({ op: 'add-learner', member: member(2, true) }));
    group.add(2, [member(1), member(2, true)]);
    expect(group.core(1).members()).toEqual([member(1), member(2, true)]);
    group.deliver();
    expect(group.transcript()).toEqual([
      // A new member has an empty log, and says so.
      '1>2 append t1 nothing after 3@1 commit 3',
      '2>1 append-reject t1 3 hint 0@0',
      '1>2 append t1 1-3 after 0@0 commit 3',
      '2>1 append-response t1 3',
      // It has all committed entries, so entry 4 makes it a voter. The only voter so far commits that alone.
      '1>2 append t1 4-4 after 3@1 commit 3',
      '1>2 append t1 nothing after 4@1 commit 4',
      '2>1 append-response t1 4',
      '2>1 append-response t1 4',
    ]);
    expect(group.core(1).members()).toEqual([member(1), member(2)]);
    expect(group.core(2).members()).toEqual([member(1), member(2)]);
    expect(group.texts(2)).toEqual(['a']);
  });

  it('does not count learners, and changes in single steps', () => {
    const group = lead(new Group(3, { promoteLearners: false }));
    group.do(1, (core) => core.proposeChange({ op: 'add-learner', member: member(4, true) }));
    expect(group.core(1).proposeChange({ op: 'remove', raftId: 2 })).toEqual({
      ok: false,
      reason: 'change-pending',
    });
    group.add(4, [member(1), member(2), member(3), member(4, true)]);
    group.run(3);
    group.down.add(2).add(3);
    group.propose(1, 'a');
    group.deliver();
    expect(group.core(4).status().lastIndex).toBe(3);
    expect(group.core(1).status().committed).toBe(2);
  });

  it('ends the campaign of a member that learns of its own removal from a voter', () => {
    const group = lead(new Group(4));
    group.do(1, (core) => core.proposeChange({ op: 'remove', raftId: 2 }));
    group.deliverOnce();
    group.down.add(2);
    group.deliver();
    group.down.add(1).add(4).delete(2);
    group.do(3, (core) => core.reportUnreachable(1));
    group.do(2, (core) => core.campaign());
    group.deliver();
    expect(group.core(2).members()).toEqual([member(1), member(3), member(4)]);
    expect(group.core(2).status().role).toBe('follower');
  });

  it('lets a leader remove itself: it steps down when that is committed, and the others continue', () => {
    const group = lead(new Group(3));
    group.transcript();
    group.do(1, (core) => core.proposeChange({ op: 'remove', raftId: 1 }));
    group.deliver();
    expect(group.transcript()).toEqual([
      '1>2 append t1 2-2 after 1@1 commit 1',
      '1>3 append t1 2-2 after 1@1 commit 1',
      '2>1 append-response t1 2',
      '3>1 append-response t1 2',
      // Its last messages. Without them the others would wait for a leader that is gone.
      '1>2 append t1 nothing after 2@1 commit 2',
      '1>3 append t1 nothing after 2@1 commit 2',
      '2>1 append-response t1 2',
      '3>1 append-response t1 2',
    ]);
    expect(group.core(1).status()).toMatchObject({ role: 'follower', leader: 0 });
    group.tick([1, 3], 10);
    group.tick([2], 12);
    group.deliver();
    expect(group.transcript()).toEqual([
      '2>3 pre-vote t2 last 2@1',
      '3>2 pre-vote-response t2 yes',
      '2>3 vote t2 last 2@1',
      '3>2 vote-response t2 yes',
      '2>3 append t2 3-3 after 2@1 commit 2',
      '3>2 append-response t2 3',
    ]);
  });

  it('lets the remaining member lead, although it missed the commit that removed the other one', () => {
    const group = lead(new Group(2));
    group.do(1, (core) => core.proposeChange({ op: 'remove', raftId: 1 }));
    group.deliverOnce();
    group.deliverOnce();
    group.network = [];
    expect(group.core(1).members()).toEqual([member(2)]);
    expect(group.core(2).members()).toHaveLength(2);
    group.propose(1, 'nobody takes this');
    group.run(60);
    expect(group.core(2).status().role).toBe('leader');
  });

  it('never removes the last voter', () => {
    const group = lead(new Group(1));
    expect(group.core(1).proposeChange({ op: 'remove', raftId: 1 })).toEqual({
      ok: false,
      reason: 'last-voter',
    });
  });
});

describe('a linearizable read', () => {
  it('is granted at the commit index when a majority has answered', () => {
    const group = lead(new Group(3));
    group.propose(1, 'a');
    group.deliver();
    group.do(1, (core) => core.readIndex(71));
    expect(group.grants.get(1)).toEqual([]);
    group.deliver();
    expect(group.grants.get(1)).toEqual([{ requestId: 71, index: 2 }]);
    group.do(2, (core) => core.readIndex(72));
    group.deliver();
    expect(group.grants.get(2)).toEqual([{ requestId: 72, index: 2 }]);
  });

  it('is not granted by answers to an earlier heartbeat, nor by a minority', () => {
    const group = lead(new Group(5));
    group.down.add(3).add(4).add(5);
    group.do(1, (core) => core.readIndex(71));
    group.deliver();
    expect(group.grants.get(1)).toEqual([]);
    const early = { kind: 'heartbeat-response', from: 3, to: 1, term: 1, readSequence: 0 } as const;
    group.do(1, (core) => core.step(early));
    expect(group.grants.get(1)).toEqual([]);
    group.do(1, (core) => core.step({ ...early, readSequence: 1 }));
    expect(group.grants.get(1)).toEqual([{ requestId: 71, index: 1 }]);
  });

  it('is not granted by a former leader that was cut off', () => {
    const group = lead(new Group(3));
    group.down.add(1);
    group.tick([3], 10);
    group.tick([2], 12);
    group.deliver();
    expect(group.core(2).status()).toMatchObject({ role: 'leader', term: 2, committed: 2 });
    group.transcript();
    group.do(1, (core) => core.readIndex(71));
    group.deliver();
    expect(group.core(1).status().role).toBe('leader');
    group.down.clear();
    group.tick([1]);
    group.deliver();
    expect(group.transcript()).toEqual([
      '1>2 heartbeat t1 commit 1 read 1',
      '1>3 heartbeat t1 commit 1 read 1',
      // Nobody got the first heartbeat. The answers to the second one name a later term.
      '1>2 heartbeat t1 commit 1 read 1',
      '1>3 heartbeat t1 commit 1 read 1',
      '2>1 append-response t2 0',
      '3>1 append-response t2 0',
    ]);
    expect(group.core(1).status().role).toBe('follower');
    group.tick([2]);
    group.deliver();
    group.transcript();
    group.do(1, (core) => core.readIndex(72));
    group.deliver();
    expect(group.transcript()).toEqual([
      '1>2 read-request t2 72',
      '2>1 heartbeat t2 commit 2 read 1',
      '2>3 heartbeat t2 commit 2 read 1',
      '1>2 heartbeat-response t2 read 1',
      '3>2 heartbeat-response t2 read 1',
      '2>1 read-response t2 72 at 2',
    ]);
    expect(group.grants.get(1)).toEqual([{ requestId: 72, index: 2 }]);
  });

  it('waits at a new leader until that has committed an entry of its term', () => {
    const group = new Group(3);
    group.slowDisks.add(2).add(3);
    group.tick([1], 11);
    group.deliverOnce();
    group.deliverOnce();
    group.deliverOnce();
    group.finishWrite(2);
    group.deliverOnce();
    expect(group.core(1).status()).toMatchObject({ role: 'leader', committed: 0 });
    group.do(1, (core) => core.readIndex(71));
    group.deliver();
    expect(group.grants.get(1)).toEqual([]);
    group.finishWrite(2);
    group.deliver();
    expect(group.grants.get(1)).toEqual([{ requestId: 71, index: 1 }]);
  });
});

describe('a transfer of leadership', () => {
  it('first brings the target up to date, and takes no proposals meanwhile', () => {
    const group = lead(new Group(3));
    group.down.add(3);
    group.propose(1, 'a');
    group.deliver();
    group.down.clear();
    group.transcript();
    expect(group.do(1, (core) => core.transferLeader(3))).toBe(true);
    expect(group.propose(1, 'x')).toEqual({ ok: false, reason: 'transferring' });
    group.run(2);
    expect(group.transcript()).toContain('1>3 timeout-now t1');
    expect(group.core(3).status()).toMatchObject({ role: 'leader', term: 2 });
    expect(group.texts(3)).toEqual(['a']);
  });

  it('is given up after one election time-out', () => {
    const group = lead(new Group(3));
    group.down.add(3);
    group.do(1, (core) => core.transferLeader(3));
    group.run(10);
    expect(group.core(1).status()).toMatchObject({ role: 'leader', transferee: 0 });
    expect(group.propose(1, 'a')).toMatchObject({ ok: true });
  });

  it('is refused for a stranger', () => {
    const group = lead(new Group(3));
    expect(group.core(1).transferLeader(9)).toBe(false);
  });
});

/** Makes member 1 the leader and delivers all messages. */
function lead(group: Group): Group {
  group.tick([1], 11);
  group.deliver();
  return group;
}
