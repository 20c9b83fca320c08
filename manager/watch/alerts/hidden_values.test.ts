import { expect, it } from 'vitest';
import { hidden, hiddenTexts } from './hidden_values.ts';

const TEXTS = hiddenTexts(
  ['DEBUG=1', 'TOKEN=a=b c', 'URL=redis://me:pw@db/0'],
  ['sesame\n', 'user = "alice"\nkey = "0123456789"\n'],
);

it.each([
  ['exit 1', 'exit 1'],
  ['bad token a=b c!', 'bad token <hidden>!'],
  ['pw is refused', '<hidden> is refused'],
  ['a node has cut 012345678', 'a node has cut <hidden>'],
  ['a node has cut sesa…', 'a node has cut <hidden>'],
  ['sesamesesame 0123456789', '<hidden> <hidden>'],
  [`${'x'.repeat(25)}0123456789`, `${'x'.repeat(25)}<hidden>…`],
])('"%s" goes out as "%s"', (line, shown) => {
  expect(hidden(line, TEXTS, 30)).toBe(shown);
});
