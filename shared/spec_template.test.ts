import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { specTemplateMistake, SPEC_FUNCTIONS } from './spec_template.ts';
import { evaluate } from './formats/template/evaluate.ts';
import { parseTemplate } from './formats/template/parser.ts';

it.each([
  ['no template at all: }}', undefined],
  ['{{.Service.Name}}.{{.Task.Slot}}.{{.Task.ID}}', undefined],
  ['{{.Service.Labels.any}}{{index .Service.Labels "com.x/y"}}', undefined],
  ['{{range $k, $v := .Service.Labels}}{{$k}}={{$v}},{{end}}', undefined],
  ['{{with .Node.Platform}}{{.OS}}{{else}}{{.Node.ID}}{{end}}', undefined],
  ['{{if and .Node.Hostname (eq .Task.Slot "1")}}first{{end}}', undefined],
  ['{{.Node.hostname}}', 'there is no .Node.hostname. Known are .Service.ID, '],
  ['{{if .Node.ID}}x{{else}}{{.Task.Nr}}{{end}}', 'there is no .Task.Nr'],
  ['{{with .Node}}{{.Slot}}{{end}}', 'there is no .Slot'],
  ['{{.Node.ID.First}}', 'there is no .Node.ID.First'],
  ['{{upper .Node.ID}}', 'there is no function upper'],
  ['{{$x}}', 'there is no variable $x'],
  ['{{range .Node}}{{end}}', 'range needs a list or a map'],
  ['{{.Node.ID', 'unclosed action'],
])('%s: %s', (text, mistake) => {
  const found = specTemplateMistake(text);
  if (mistake === undefined) {
    expect(found).toBeUndefined();
  } else {
    expect(found).toContain(mistake);
  }
});

it('reads an action of any length', () => {
  expect(specTemplateMistake(`{{${'a '.repeat(200_000)}}}`)).toContain('there is no function a');
});

it('a template without mistakes finds all its fields when it runs', async () => {
  const names = ['.', '.Node', '.Node.ID', '.Service.Labels', '.Task.Slot', '.ID', '$', '$x', '"a"'];
  const name = fc.constantFrom(...names);
  const { template } = fc.letrec<{ template: string }>((tie) => ({
    template: fc.oneof(
      { maxDepth: 4 },
      name.map((what) => `{{${what}}}`),
      fc.tuple(tie('template'), tie('template')).map((parts) => parts.join('')),
      fc
        .tuple(fc.constantFrom('if', 'with', 'range', 'with $x :=', 'range $x, $y :='), name, tie('template'))
        .map(([block, what, inner]) => `{{${block} ${what}}}${inner}{{else}}${inner}{{end}}`),
    ),
  }));
  const node = { ID: 'n', Hostname: 'h', Platform: { Architecture: 'a', OS: 'o' } };
  const data = {
    Service: { ID: 's', Name: 'n', Labels: { a: 'b' } },
    Node: node,
    Task: { ID: 't', Name: 't', Slot: '1' },
  };
  await fc.assert(
    fc.property(template, (text) => {
      if (specTemplateMistake(text) !== undefined) {
        return;
      }
      try {
        evaluate(parseTemplate(text), data, SPEC_FUNCTIONS);
      } catch (error) {
        expect(String(error)).not.toMatch(/not defined|undefined variable|evaluate field|iterate/);
      }
    }),
    { seed: 1, numRuns: 3_000 },
  );
});
