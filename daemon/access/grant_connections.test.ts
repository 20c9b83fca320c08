import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import type { Grant } from '../../shared/model/access.ts';
import { grantOf } from '../../test/support/grant_of.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { AccessBook } from './access_book.ts';

const [ANA, CI] = [grantOf('ana'), grantOf('ci')];

function setUp() {
  const clock = new VirtualClock();
  const book = new AccessBook({ clock, log: silentLogger });
  const set = (...records: readonly Grant[]) => book.set({ records, upgradeProblem: '' });
  const open = (...grants: readonly Grant[]) => {
    const connection = new PassThrough();
    book.connections.note(connection, grants);
    return connection;
  };
  return { clock, book, set, open };
}

it('a removal cuts the connections of that grant alone, also if its name is given again', async () => {
  const { clock, book, set, open } = setUp();
  set(ANA, CI);
  const connections = [open(ANA), open(CI), open(ANA, CI), open(CI)] as const;
  book.connections.note(connections[3], []);
  set(ANA, { ...CI, id: 'another' });
  await clock.advance(1_000);
  expect(connections.map(({ destroyed }) => destroyed)).toEqual([false, true, true, false]);
});

it('a connection is cut when its grant ends, and not before', async () => {
  const { clock, set, open } = setUp();
  const brief = grantOf('brief', { endsAt: clock.now() + 60_000 });
  set(brief);
  const connection = open(brief);
  await clock.advance(59_999);
  expect(connection.destroyed).toBe(false);
  await clock.advance(1);
  expect(connection.destroyed).toBe(true);
});

it('a node that is no manager any more cuts all', async () => {
  const { clock, book, set, open } = setUp();
  set(ANA);
  const connection = open(ANA);
  book.clear();
  await clock.advance(1_000);
  expect(connection.destroyed).toBe(true);
});
