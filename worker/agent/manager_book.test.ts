import { describe, expect, it } from 'vitest';
import { SkeinError } from '../../shared/errors.ts';
import { seededRandom } from '../../shared/random.ts';
import { ManagerBook } from './manager_book.ts';

const random = seededRandom(1);
const peers = (...addresses: readonly string[]) =>
  addresses.map((address, index) => ({ nodeId: `node${index}`, address }));
const notLeader = (data: Readonly<Record<string, string>>) =>
  new SkeinError('unavailable', 'not-leader', 'this manager is not the leader', { data });
const silent = new SkeinError('timeout', 'manager-silent', 'no word');
const turns = (book: ManagerBook, count: number) => Array.from({ length: count }, () => book.next(0));

describe('the manager book', () => {
  it('gives the listed managers in turn', () => {
    expect(turns(new ManagerBook({ random }, peers('a:1', 'b:1')), 3)).toEqual(['a:1', 'b:1', 'a:1']);
    expect(new ManagerBook({ random }, []).next(0)).toBeUndefined();
  });

  it('gives the leader that a manager names, and then the next in turn', () => {
    const book = new ManagerBook({ random }, peers('a:1', 'b:1'));
    book.failed(book.next(0), notLeader({ leaderAddress: 'c:1' }), 0);
    expect(book.next(0)).toBe('c:1');
    book.failed('c:1', new SkeinError('unavailable', 'unreachable', 'no answer'), 0);
    expect(turns(book, 3)).toEqual(['a:1', 'b:1', 'c:1']);
  });

  it.each([silent, new SkeinError('unavailable', 'connection-lost', 'dropped')])(
    'skips a lost manager for two seconds, even if another one names it as the leader: $code',
    (gone) => {
      const book = new ManagerBook({ random }, peers('a:1', 'b:1', 'c:1'));
      book.failed(book.next(0), gone, 0);
      const asked = [100, 200, 1_900, 2_000].map((now) => {
        const next = book.next(now);
        book.failed(next, notLeader({ leaderAddress: 'a:1' }), now);
        return next;
      });
      expect(asked).toEqual(['b:1', 'c:1', 'b:1', 'a:1']);
    },
  );

  it('spreads the nodes of a lost leader over all other managers', () => {
    const asked = Array.from({ length: 50 }, () => {
      const book = new ManagerBook({ random }, peers('a:1'));
      const leader = book.next(0);
      book.tell(peers('a:1', 'b:1', 'c:1', 'd:1', 'e:1'));
      book.failed(leader, silent, 0);
      return book.next(0);
    });
    expect(new Set(asked)).toEqual(new Set(['b:1', 'c:1', 'd:1', 'e:1']));
  });

  it('gives a silent manager when there is no other', () => {
    const book = new ManagerBook({ random }, peers('a:1'));
    book.failed(book.next(0), silent, 0);
    expect(turns(book, 2)).toEqual(['a:1', 'a:1']);
  });

  it('does not follow a manager that names itself', () => {
    const book = new ManagerBook({ random }, peers('a:1', 'b:1'));
    book.failed(book.next(0), notLeader({ leaderAddress: 'a:1' }), 0);
    expect(book.next(0)).toBe('b:1');
  });

  it('gives the members that a manager without a leader names', () => {
    const book = new ManagerBook({ random }, peers('a:1'));
    book.failed(book.next(0), notLeader({ leaderAddress: '', managerAddresses: 'a:1 [fd00::2]:1' }), 0);
    expect(turns(book, 2).toSorted()).toEqual(['[fd00::2]:1', 'a:1']);
  });

  it('forgets the named managers when a session lists new ones', () => {
    const book = new ManagerBook({ random }, peers('a:1'));
    book.failed('a:1', notLeader({ leaderAddress: 'c:1' }), 0);
    book.next(0);
    book.tell([]);
    book.tell(peers('b:1'));
    expect([turns(book, 2), book.managers]).toEqual([['b:1', 'b:1'], peers('b:1')]);
  });

  it('keeps a limited number of named managers, and only valid addresses', () => {
    const book = new ManagerBook({ random }, []);
    const many = Array.from({ length: 40 }, (_, index) => `m${index}:1`);
    book.failed(
      undefined,
      notLeader({ leaderAddress: 'no address', managerAddresses: `x y:99999999 ${many.join(' ')}` }),
      0,
    );
    expect(new Set(turns(book, 60))).toEqual(new Set(many.slice(0, 16)));
  });
});
