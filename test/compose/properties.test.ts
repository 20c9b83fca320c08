// Laws of interpolation, env files, merging and printing. They need no Docker Compose.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { printProject } from '../../cli/stack/compose/print.ts';
import { Tally } from '../../cli/stack/compose/tally.ts';
import { readEnvFile } from '../../cli/stack/compose/text/env_file.ts';
import { interpolate } from '../../cli/stack/compose/text/interpolate.ts';
import { fileOf, service, template } from './generators.ts';
import { load } from './memory_disk.ts';

const anyText = fc.string({ unit: fc.constantFrom(...'aA01_.e$${}:-#"\'\\ \n\t=é😀') });
const expand = (text: string, value?: string) =>
  interpolate(
    text,
    { file: 'a', line: 1, key: '' },
    {
      variables: (name) => (name === 'A' ? value : 'set'),
      tally: new Tally(),
    },
  );
const merged = async (...files: readonly string[]) => (await load(files.join('\n---\n'))).project;
const FEW = { seed: 1, numRuns: 30 };

it('doubled dollar signs and the values of variables stay text', async () => {
  const property = fc.property(anyText, (text) => {
    expect(expand(text.split('$').join('$$'))).toBe(text);
    expect(expand(`$A \${A}`, text)).toBe(`${text} ${text}`);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

it('an operator with a colon treats an empty variable as not set', async () => {
  const property = fc.property(template(), fc.constantFrom(undefined, '', 'a'), (rest, value) => {
    expect(['-', ':-', '+', ':+'].map((operator) => expand(`\${A${operator}${rest}}`, value))).toEqual([
      value ?? expand(rest),
      value || expand(rest),
      value === undefined ? '' : expand(rest),
      value ? expand(rest) : '',
    ]);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it('an env file can hold any text in double quotes', async () => {
  const property = fc.property(fc.array(anyText), (texts) => {
    const text = texts
      .map((value, index) => `export V${index}="${value.replace(/["\\$]/g, '\\$&')}" # a`)
      .join('\n');
    const values = new Map<string, string>();
    readEnvFile({ name: '.env', text }, values, () => 'wrong', new Tally());
    expect([...values.values()]).toEqual(texts);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it('a file that is merged twice changes nothing more', () =>
  fc.assert(
    fc.property(service, service, async (a, b) => {
      expect(await merged(fileOf([a]), fileOf([b]), fileOf([b]))).toEqual(
        await merged(fileOf([a]), fileOf([b])),
      );
    }),
    FEW,
  ));

it('extends merges like a second file, and !override forgets the first', () =>
  fc.assert(
    fc.property(service, service, async (a, b) => {
      const extended = await merged(fileOf([{ ...b, extends: 's1' }, a]));
      expect(extended).toEqual(await merged(fileOf([a, a]), fileOf([b])));
      const overridden = await merged(fileOf([a]), `services: {s0: !override ${JSON.stringify(b)}}`);
      expect(overridden).toEqual(await merged(fileOf([b])));
    }),
    FEW,
  ));

it.each(['yaml', 'json'] as const)('a project printed as %s loads to the same project', (format) =>
  fc.assert(
    fc.property(service, fc.array(anyText), async (one, texts) => {
      const entrypoint = texts.map((text) => text.split('$').join('$$'));
      const project = await merged(fileOf([{ ...one, entrypoint }]));
      expect(await merged(printProject(project, format))).toEqual(project);
    }),
    FEW,
  ),
);
