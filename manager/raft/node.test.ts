// Real nodes with real files, in one process.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { TestCluster, type TestNode, until } from './test/cluster.ts';

describe('a group of consensus nodes', () => {
  let cluster: TestCluster;

  beforeEach(async () => {
    cluster = await TestCluster.make();
  });

  afterEach(async () => {
    const failures = [...cluster.nodes.values()].flatMap((each) => each.failures);
    await cluster.end();
    expect(failures).toEqual([]);
  });

  const text = (value: string): Uint8Array => Buffer.from(value);

  it('of one leads at once, and continues after a restart', async () => {
    const one = await cluster.bootstrap();
    const told: string[] = [];
    one.node.onLeadership(({ leader, term }) => told.push(`${leader} ${term}`));
    await until('leadership', () => told.length > 0);
    const index = await one.node.propose(text('a'));
    await one.node.propose(text('b'));
    await one.node.readBarrier();
    expect(index).toBe(2);
    expect(one.machine.items).toEqual(['a', 'b']);
    await cluster.stopNode(1);
    expect(told).toEqual(['true 1', 'false 1']);
    const again = await cluster.bootstrap();
    await until('replay', () => again.machine.items.length === 2);
    await again.node.readBarrier();
    await again.node.propose(text('c'));
    expect(again.machine.items).toEqual(['a', 'b', 'c']);
  });

  it('of three replicates, refuses proposals on followers, and survives the loss of its leader', async () => {
    const [one, two, three] = await cluster.three();
    await Promise.all(['a', 'b', 'c'].map((item) => one.node.propose(text(item))));
    await expect(two.node.propose(text('x'))).rejects.toMatchObject({
      code: 'not-leader',
      data: { leaderAddress: '10.0.0.1:2377' },
    });
    await two.node.readBarrier();
    expect(two.machine.items).toEqual(['a', 'b', 'c']);
    await cluster.stopNode(1);
    const leader = await cluster.leader();
    await leader.node.propose(text('d'));
    await until('both', () => two.machine.items.length === 4 && three.machine.items.length === 4);
    const back = await cluster.start(1, { kind: 'bootstrap', member: cluster.member(1) });
    await until('the old leader', () => back.machine.items.length === 4);
    expect(back.machine.items).toEqual(three.machine.items);
  });

  it('takes no proposal on a new leader that has not applied the earlier terms yet', async () => {
    const [one, two] = await cluster.three();
    const early = new Promise((resolve) => {
      const stop = two.node.onStatus(({ role }) => {
        if (role === 'leader') {
          stop();
          resolve(two.node.propose(text('early')).catch((error: unknown) => error));
        }
      });
    });
    await one.node.transferLeadership(2);
    expect(await early).toMatchObject({ code: 'not-leader' });
    await two.node.readBarrier();
    await two.node.propose(text('in time'));
    expect(two.machine.items).toEqual(['in time']);
  });

  it('sends a snapshot to a member that was away for long', async () => {
    const options = { snapshotEveryEntries: 50, keepEntries: 5 };
    const [one] = await cluster.three(options);
    await cluster.stopNode(3);
    for (let round = 0; round < 12; round += 1) {
      await Promise.all(Array.from({ length: 20 }, (_, at) => one.node.propose(text(`${round}.${at}`))));
    }
    const back = await cluster.start(3, { kind: 'bootstrap', member: cluster.member(3) }, options);
    await until('catching up', () => back.machine.items.length === 240);
    expect(back.machine.items).toEqual(one.machine.items);
    expect(cluster.net.snapshots).toBeGreaterThan(0);
    await cluster.stopNode(3);
    const again = await cluster.start(3, { kind: 'bootstrap', member: cluster.member(3) }, options);
    await until('its own restart', () => again.machine.items.length === 240);
  });

  it('refuses a removal that would lose the quorum, and changes its leader before that is removed', async () => {
    const [one, two] = await cluster.three();
    await cluster.stopNode(3);
    await until('silence of 3', () => !one.node.status().active.includes(3));
    await expect(one.node.removeMember(2)).rejects.toMatchObject({ code: 'quorum-loss' });
    await one.node.removeMember(3);
    expect(one.node.status().members.map((member) => member.raftId)).toEqual([1, 2]);
    await expect(one.node.removeMember(1)).rejects.toMatchObject({ code: 'not-leader' });
    await until('2 leads', () => two.node.status().role === 'leader');
    await two.node.readBarrier();
    await two.node.propose(text('y'));
    await two.node.updateMemberAddress(1, '10.9.9.9:2377');
    expect(two.node.status().members[0]?.address).toBe('10.9.9.9:2377');
  });

  it('gets a new leader at once when the old one stops in order', async () => {
    const [one, two, three] = await cluster.three({ transferOnStop: true });
    await one.node.propose(text('a'));
    const { term } = one.node.status();
    await cluster.stopNode(1);
    await until('the successor', () => [two, three].some(({ node }) => node.status().role === 'leader'), 150);
    expect((await cluster.leader()).node.status().term).toBe(term + 1);
  });

  it('drops the uncommitted entries of a leader that was cut off', async () => {
    const [one, two, three] = await cluster.three();
    await one.node.propose(text('kept'));
    cluster.net.cut(1);
    const lost = expect(one.node.propose(text('lost'))).rejects.toMatchObject({ code: 'proposal-dropped' });
    await until('another leader', () => [two, three].some(({ node }) => node.status().role === 'leader'));
    await lost;
    await expect(one.node.readBarrier(AbortSignal.timeout(100))).rejects.toThrow();
    const next = [two, three].find(({ node }) => node.status().role === 'leader');
    await next?.node.readBarrier();
    await next?.node.propose(text('next'));
    cluster.net.heal();
    await until('one history', () => one.machine.items.includes('next'));
    expect(one.machine.items).toEqual(['kept', 'next']);
  });

  it('can be continued by its last member when the majority is lost', async () => {
    const [one] = await cluster.three();
    await one.node.propose(text('a'));
    for (const raftId of [1, 2, 3]) {
      await cluster.stopNode(raftId);
    }
    const alone = await cluster.start(
      3,
      { kind: 'bootstrap', member: cluster.member(3) },
      { forceNewCluster: true },
    );
    await until('leading alone', () => alone.node.status().role === 'leader');
    await alone.node.readBarrier();
    await alone.node.propose(text('b'));
    expect(alone.machine.items).toEqual(['a', 'b']);
    const { raftId, members } = alone.node.status();
    expect(members).toEqual([{ ...cluster.member(3), raftId, learner: false }]);
    await cluster.stopNode(3);
    const again = await cluster.start(3, { kind: 'bootstrap', member: cluster.member(3) });
    await until('leading again', () => again.node.status().role === 'leader');
    expect(again.node.status().members).toEqual(members);
  });

  it('does not mix with a new group that one of its members was forced to begin', async () => {
    const [one, two, three] = await cluster.three();
    await one.node.propose(text('a'));
    cluster.net.cut(1);
    await cluster.stopNode(1);
    const first = { kind: 'bootstrap', member: cluster.member(1) } as const;
    const alone = await cluster.start(1, first, { forceNewCluster: true });
    await until('leading alone', () => alone.node.status().role === 'leader');
    await alone.node.readBarrier();
    await alone.node.propose(text('alone'));
    const leads = ({ node }: TestNode): boolean => node.status().role === 'leader';
    const leader = async () => {
      await until('a leader of the others', () => [two, three].some(leads));
      return [two, three].find(leads)?.node;
    };
    await leader();
    cluster.net.heal();
    // A member follows any leader of a later term in its group, so let the others get one.
    for (let term = 0; term <= alone.node.status().term; term = (await leader())?.status().term ?? 0) {
      await (await leader())?.transferLeadership();
    }
    await (await leader())?.readBarrier();
    await (await leader())?.propose(text('together'));
    await alone.node.propose(text('b'));
    expect(alone.machine.items).toEqual(['a', 'alone', 'b']);
    await until('both others', () => [two, three].every(({ machine }) => machine.items.length === 2));
    expect([two, three].map(({ machine }) => machine.items[1])).toEqual(['together', 'together']);
  });
});
