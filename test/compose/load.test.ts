// What a loaded project tells beyond Compose's output, where skein differs on purpose, and the command `stack config`.
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { skein } from '../../cli/test/fake_daemon.ts';
import { load, web } from './memory_disk.ts';

const at = (...path: readonly (string | number)[]) => ['services', 'web', ...path];

describe('a loaded project', () => {
  it('knows where values came from, and which are defaults', async () => {
    const { locate, isWritten, isRelative } = await load({
      'compose.yaml': web('ports:', '  - 1-2:1-2', 'volumes: ["./a:/a", "/shop/b:/b", "~/c:/c"]'),
      'compose.override.yaml': web('ports: [{target: 3, mode: ingress}]'),
    });
    expect(locate(at('ports', 1, 'mode'))).toEqual({
      file: 'compose.yaml',
      line: 5,
      key: 'services.web.ports[0]',
    });
    expect(locate(at('ports', 2))).toMatchObject({ file: 'compose.override.yaml', line: 4 });
    expect([0, 1, 2].map((index) => isWritten(at('ports', index, 'mode')))).toEqual([false, false, true]);
    expect([0, 1, 2].map((index) => isRelative(at('volumes', index, 'source')))).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('gives the secret of an included file the variables of that file', async () => {
    const { variable } = await load({
      'compose.yaml': 'include: [db/a.yaml]',
      'db/a.yaml': 'secrets: {key: {environment: KEY}}',
      'db/.env': 'KEY=inner',
    });
    expect([variable('KEY', ['secrets', 'key', 'environment']), variable('KEY', [])]).toEqual([
      'inner',
      undefined,
    ]);
  });

  it('is found from a folder below it', async () => {
    const { project, directory } = await load(
      { 'compose.yaml': web('user: $A'), '.env': 'A=a' },
      { cwd: '/shop/a/b' },
    );
    expect([directory, project.name, project.services['web']?.user]).toEqual(['/shop', 'shop', 'a']);
  });

  it.each<[string, (text: string) => string | Buffer]>([
    ['a byte-order mark', (text) => `\ufeff${text}`],
    ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
    ['CR', (text) => text.replaceAll('\n', '\r')],
    ['UTF-16LE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16BE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('is the same when saved with %s', async (_title, save) => {
    const { project, warnings } = await load({
      'compose.yaml': save(`version: 2.1\n${web('env_file: .env', 'user: |', '  $A', '  ü')}`),
      '.env': save('A=é\nB="a\nb"\n'),
    });
    expect(project.services['web']).toMatchObject({ user: 'é\nü\n', environment: { A: 'é', B: 'a\nb' } });
    expect(warnings).toEqual([]);
  });

  it('keeps dates, keys with x- and volumes of one letter, which Compose changes', async () => {
    const { project } = await load(
      `${web('environment: {A: 2024-02-01, x-b: c}', 'volumes: ["v:/a"]')}volumes: {v: }`,
    );
    expect(project.services['web']).toMatchObject({
      environment: { A: '2024-02-01', 'x-b': 'c' },
      volumes: [{ source: 'v', target: '/a' }],
    });
  });

  it.each([
    ['user: $NAME', 'the variable NAME is not set'],
    ['command: a && b', 'it ends before the &'],
    ['environment: {A: 1.10}', 'changes its spelling'],
    ['volumes: ["/a:/a:readonly"]', 'an unknown option is ignored'],
  ])('warns of %s', async (line, warning) => {
    expect((await load(web(line))).warnings).toEqual([
      expect.stringMatching(`^compose.yaml:4: .*${warning}`),
    ]);
  });

  it('folds repeated warnings, and names every variable that is not set', async () => {
    const names = Array.from({ length: 12 }, (_, at) => `OPTION_${at}`);
    const lines = names.map((name) => `  ${name}: \${${name}}\${OPTION_0}pa$word`);
    expect((await load(web('environment:', ...lines))).warnings).toEqual([
      expect.stringMatching(`^compose.yaml:5: .* 12 variables are not set.*: ${names.join(', ')}\\.`),
      expect.stringMatching(
        /^compose.yaml:5: .* after the \$ .*\(also at compose.yaml:6, .*:13 and 3 more\)$/,
      ),
    ]);
  });

  it.each(['user: $one:$two', 'environment: {A: $one, B: $two}'])(
    'counts both variables of %s',
    async (line) => {
      expect((await load(web(line))).warnings).toEqual([expect.stringMatching(/is not set.* \(2 times\)$/)]);
    },
  );
});

describe('stack config', () => {
  const config = (stdin: string, ...words: readonly string[]) =>
    skein(['stack', 'config', '-c', '-', '--project-directory', '/absent/shop', ...words], { stdin });

  it('prints YAML without a daemon, and warnings beside it', async () => {
    expect(await config(web('network_mode: none', 'restart: no', `user: $$a\${B}`), 'live')).toEqual({
      code: 0,
      stdout: `name: live\n${web('network_mode: none', 'restart: "no"', 'user: $$a')}`,
      stderr: expect.stringMatching(
        /^WARNING: standard input:6: services.web.user: the variable B is not set/,
      ),
    });
  });

  it('reads what it prints', async () => {
    const { stdout } = await skein([
      'stack',
      'config',
      '-c',
      join(import.meta.dirname, '../fixtures/compose/every_key/compose.yaml'),
    ]);
    expect(await config(stdout)).toEqual({ code: 0, stdout, stderr: '' });
  });

  it('merges and keeps variables with --skip-interpolation', async () => {
    const files = `${web('ports: ["$A:80"]', `cpus: \${B?}`, 'environment: ["$E"]')}---\n${web('ports: [81]', 'volumes: ["$C:/c"]')}`;
    const { stdout } = await config(files, '--skip-interpolation', '--format=json');
    expect(JSON.parse(stdout).services.web).toEqual({
      image: 'web',
      ports: ['$A:80', { target: 81 }],
      cpus: `\${B?}`,
      environment: ['$E'],
      volumes: ['$C:/c'],
    });
  });

  it('only checks with --quiet', async () => {
    expect(await config(web(), '-q')).toEqual({ code: 0, stdout: '', stderr: '' });
    expect(await config(web('a: b'), '-q')).toMatchObject({ code: 1, stdout: '' });
  });

  it('stops reading at the limit', async () => {
    expect((await config('#'.repeat(5e6))).stderr).toBe('standard input is larger than the limit of 4 MiB\n');
  });
});
