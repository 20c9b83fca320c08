// Which packets count as queries, and the answers to them.
import { decode, encode } from 'dns-packet';
import { describe, expect, it, vi } from 'vitest';
import { views } from '../test/named_views.ts';
import { decide, parseQuery } from './answer.ts';

const webQuery = { type: 'query' as const, id: 1, questions: [{ type: 'A' as const, name: 'web' }] };
const record = { type: 'A' as const, name: 'web', data: '10.5.0.2' };
const HEADER_BYTES = 12;

vi.mock('dns-packet', { spy: true });

describe('a query', () => {
  it('starts with another address each time, and has no AAAA records without IPv6', () => {
    const query = (type: 'A' | 'AAAA') => {
      const parsed = parseQuery(encode({ type: 'query', id: 1, questions: [{ type, name: 'tasks.web' }] }));
      if (parsed === undefined) {
        throw new Error('no query');
      }
      return parsed;
    };
    const first = (turn: number): unknown => {
      const decision = decide(query('A'), views, turn);
      return decision.kind === 'answer' && decision.answers[0];
    };
    expect([first(0), first(1), first(2)]).toMatchObject([
      { data: '10.5.0.11' },
      { data: '10.5.0.12' },
      { data: '10.5.0.11' },
    ]);
    expect(decide(query('AAAA'), views, 0)).toEqual({ kind: 'answer', answers: [], rcode: 0 });
  });

  it.each(['', '00', 'ffff', '000100000001000000000000', 'c00c'.repeat(40)])('survives garbage %j', (hex) => {
    expect(() => parseQuery(Buffer.from(hex, 'hex'))).not.toThrow();
  });

  it.each([
    ['a signed zone transfer', { authorities: [record], additionals: [record, record] }],
    ['one question', {}],
  ])('accepts %s', (_, more) => {
    expect(parseQuery(encode({ ...webQuery, ...more }))?.questions).toMatchObject([{ name: 'web' }]);
  });

  it('refuses more than one question without reading them', () => {
    const name = Buffer.concat([Buffer.from('0161'.repeat(127), 'hex'), Buffer.of(0)]);
    const again = Buffer.from('c00c00010001', 'hex');
    const questions = Math.floor((65_000 - HEADER_BYTES - name.length) / again.length);
    const header = (counts: readonly number[]): Buffer =>
      Buffer.from(Uint8Array.from([7, 0x100, ...counts].flatMap((word) => [word >> 8, word & 0xff])));
    const body = Buffer.concat([name, again.subarray(2), ...Array.from({ length: questions }, () => again)]);
    const bad = [
      [questions, 0, 0, 0],
      [1, questions, 0, 0],
      [1, 0, questions, 0],
      [1, 0, 0, questions],
      [1, 0, 0, 0],
    ];
    vi.mocked(decode).mockClear();
    for (const counts of bad) {
      expect(parseQuery(Buffer.concat([header(counts), body]))).toBeUndefined();
    }
    expect(decode).not.toHaveBeenCalled();
  });
});
