import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { dataTemplateMistake, fillDataTemplate } from './data_template.ts';

function fill(text: string, password: Uint8Array = Buffer.from('hunter2')): Buffer {
  const sources = {
    fields: { Service: { Name: 'web', Labels: { a: '1', b: '2' } }, Task: { Slot: '3' } },
    env: ['E=x=y'],
    secret: new Map([['password', password]]),
    config: new Map([['/other', Buffer.from('{{.Task.Slot}}')]]),
  };
  return Buffer.from(fillDataTemplate('config', { name: 'site', data: Buffer.from(text) }, sources));
}

it.each([
  ['{{.Service.Name}}.{{.Task.Slot}} é\r\n', 'web.3 é\r\n'],
  ['{{env "E"}}|{{env "NONE"}}|{{.Service.Labels.none}}', 'x=y||'],
  ['{{secret "password"}} {{config "/other"}}', 'hunter2 {{.Task.Slot}}'],
  ['{{$a := 1}}{{if env "E"}}{{$a = 2}}{{end}}{{if true}}{{$a := 3}}{{end}}{{$a}}', '2'],
  ['{{$all := ""}}{{range .Service.Labels}}{{$all = join "," $all .}}{{end}}{{$all}}', ',1,2'],
])('%j is filled', (text, filled) => {
  expect(dataTemplateMistake('config', Buffer.from(text))).toBeUndefined();
  expect(fill(text).toString()).toBe(filled);
});

it('any bytes are inserted unchanged', async () => {
  const property = fc.property(fc.uint8Array(), (bytes) => {
    expect(fill('💀{{secret "password"}}é', bytes)).toEqual(
      Buffer.concat([Buffer.from('💀'), bytes, Buffer.from('é')]),
    );
  });
  await fc.assert(property, { seed: 1 });
});

it('a missing target is named, with those that the service has', () => {
  expect(() => fill('{{secret "db"}}')).toThrow(
    'in config site: secret target db not found: the service has password',
  );
});

it('no message quotes a secret', () => {
  const silent = /^(?!.*hunter2)./;
  expect(() => fill('{{range secret "password"}}{{end}}')).toThrow(silent);
  expect(() => fill('{{config (secret "password")}}')).toThrow(silent);
  expect(dataTemplateMistake('secret', Buffer.from('{{hunter2}}'))).toMatch(silent);
});

it('a template cannot fill the memory', () => {
  expect(() => fill(`{{$a := "a"}}${'{{$a = print $a $a}}'.repeat(40)}`)).toThrow('characters');
  expect(() =>
    fill(`${'{{range $.Service.Labels}}'.repeat(15)}${'a'.repeat(9_000)}${'{{end}}'.repeat(15)}`),
  ).toThrow('characters');
});

it.each([
  ['there is no .Node.Name', Buffer.from('{{.Node.Name}}')],
  ['save it as UTF-8', Buffer.from('{{.Node.ID}}', 'utf16le')],
  ['more than 32768 characters', Buffer.from('{{'.repeat(400_000))],
])('a template is refused: %s', (words, data) => {
  expect(dataTemplateMistake('config', data)).toContain(words);
});
