import { expect, it } from 'vitest';
import { containerSpec, task as taskOf } from '../test/support/objects.ts';
import { expandSpec, expandText } from './task_template.ts';

const task = taskOf({ id: 't1', labels: { tier: 'front' } });
const node = { id: 'n1', hostname: 'one', os: 'linux', architecture: 'x86_64' };

it.each([
  ['{{.Node.Hostname}}-{{.Service.Labels.tier}}', 'one-front'],
  ['{{index .Service.Labels "tier"}}', 'front'],
  ['{{.Service.Labels.constructor}}', ''],
  ['{{if eq .Node.Hostname "one"}}first{{else}}other{{end}}', 'first'],
  ['{{join "-" .Node.ID .Node.Platform.OS}}', 'n1-linux'],
  ['{{"{{"}} .Values.x {{"}}"}}', '{{ .Values.x }}'],
  // As stored by an older manager: no template as a whole.
  ['{{.Node.ID}} {{', 'n1 {{'],
])('%s is %j', (text, expanded) => {
  expect(expandText(text, task, node, 'X')).toBe(expanded);
});

it.each([
  ['{{.Node.Memory}}', 'there is no .Node.Memory. Known are .Service.ID'],
  ['{{constructor}}', 'there is no function constructor'],
  ['{{slice .Node.ID "a"}}', 'expected a number'],
])('%s is refused: %s', (text, mistake) => {
  expect(() => expandText(text, task, node, 'the hostname')).toThrow(
    new RegExp(`^invalid template in the hostname: .*${mistake}`),
  );
});

it('fills placeholders wherever Swarm does, and leaves names of variables alone', () => {
  const volume = { noCopy: false, labels: { on: '{{.Node.ID}}' } };
  const driver = { name: 'local', options: { device: ':/{{.Node.ID}}' } };
  const container = containerSpec({
    hostname: 'h-{{.Node.ID}}',
    env: ['{{.Node.ID}}={{.Node.ID}}', '{{.Node.ID}}'],
    mounts: [
      {
        type: 'volume',
        source: 'v-{{.Node.ID}}',
        target: '/{{.Node.ID}}',
        readOnly: false,
        volume: { ...volume, driver },
      },
    ],
  });
  expect(expandSpec({ ...task, spec: { ...task.spec, container } }, node)).toEqual({
    ...container,
    hostname: 'h-n1',
    env: ['{{.Node.ID}}=n1', '{{.Node.ID}}'],
    mounts: [
      {
        type: 'volume',
        source: 'v-n1',
        target: '/n1',
        readOnly: false,
        volume: {
          noCopy: false,
          labels: { on: 'n1' },
          driver: { name: 'local', options: { device: ':/n1' } },
        },
      },
    ],
  });
});
