import { expect, it } from 'vitest';
import { type DataMove, moveText } from './data_moves.ts';

const MOVE: DataMove = {
  ID: 'm',
  Names: ['data'],
  From: 'h1',
  To: 'h2',
  Phase: 'copying',
  Error: '',
  SetAside: [],
  Starting: [],
  Bytes: 5e8,
  TotalBytes: 2e9,
  BytesPerSecond: 5e7,
};

it.each<[Partial<DataMove>, string]>([
  [{}, 'copying to h2, 500MB of 2GB, 50MB/s, 30 seconds left'],
  [{ BytesPerSecond: 0 }, 'copying to h2'],
  [{ Phase: 'syncing', TotalBytes: 0 }, 'copying the rest, 500MB, 50MB/s'],
  [{ Error: 'h2 is down' }, 'will try again: h2 is down'],
])('a move with %j shows "%s"', (over, text) => {
  expect(moveText({ ...MOVE, ...over })).toBe(text);
});
