import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseLongJson, writeLongJson } from './long_json.ts';

describe('JSON with long integers', () => {
  it('keeps a 64-bit integer exactly', () => {
    const text = '{"hard":18446744073709551615,"soft":9007199254740991,"n":-9223372036854775808}';
    expect(parseLongJson(text)).toEqual({
      hard: 18446744073709551615n,
      soft: 9007199254740991,
      n: -9223372036854775808n,
    });
    // JSON.stringify(2 ** 63): the text counts, not the number that it came from.
    expect(parseLongJson('9223372036854776000')).toBe(9223372036854776000n);
    expect(writeLongJson(parseLongJson(text))).toBe(text);
  });

  it('changes nothing else, whatever the texts look like', async () => {
    const digits = fc.constantFrom('n18446744073709551615', '18446744073709551615', 't', '"', '\\', ': ');
    const json = fc.jsonValue({ maxDepth: 4 });
    await fc.assert(
      fc.property(json, fc.array(digits), (value, texts) => {
        const all = { long: 18446744073709551615n, value, texts, [texts.join('')]: texts };
        const text = writeLongJson(all);
        expect(writeLongJson(parseLongJson(text))).toBe(text);
        expect(parseLongJson(text)).toMatchObject({ long: all.long, [texts.join('')]: texts });
        expect(writeLongJson(value)).toBe(JSON.stringify(value));
      }),
      { seed: 1 },
    );
  });
});
