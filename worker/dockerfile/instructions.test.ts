// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of Dockerfiles look like this.
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { SkeinError } from '../../shared/errors.ts';
import type { LocalImage } from '../image/api.ts';
import { unusedArguments } from './checks.ts';
import { readCopy } from './copy.ts';
import { changeMode } from './mode.ts';
import { parseDockerfile } from './parse.ts';
import { readRun } from './run.ts';
import { changeState, firstState } from './stage_state.ts';
import { neededStages, planStages } from './stages.ts';
import { expandWord } from './words.ts';

const BASE: LocalImage = {
  id: 'base',
  repoTags: [],
  repoDigests: [],
  architecture: 'amd64',
  os: 'linux',
  createdAt: 0,
  sizeBytes: 0,
  diffIds: [],
  config: {
    user: '',
    env: [],
    entrypoint: [],
    cmd: [],
    workingDir: '/app',
    labels: {},
    exposedPorts: [],
    volumes: [],
    stopSignal: '',
  },
};
const OPTIONS = { buildArgs: new Map(), labels: {}, target: '', platform: new Map() };

/** What the last line means. */
function read(lines: string, labels = {}): unknown {
  const plan = planStages(parseDockerfile(`FROM base\n${lines}`), { ...OPTIONS, labels });
  let state = firstState(BASE);
  const meanings = plan.target.instructions.map((instruction) => {
    state = changeState(state, instruction, { ...OPTIONS, ...plan });
    const reader = { RUN: readRun, COPY: readCopy, ADD: readCopy }[instruction.keyword];
    return reader?.(instruction, state, plan.escapeSign) ?? state.config;
  });
  return meanings.at(-1);
}

it.each([
  [
    'RUN --mount=type=cache,target="a b" x',
    { mounts: [{ id: '/app/a b', readOnly: false, sharing: 'shared' }] },
  ],
  [
    'RUN --mount=type=secret,target=/a/key,required=false x',
    { mounts: [{ id: 'key', isRequired: false, mode: 0o400 }] },
  ],
  ['RUN --mount=target=.,ro=false x', { mounts: [{ type: 'bind', target: '/app', readOnly: false }] }],
  ['RUN echo $((1 <<n))\nUSER x', { user: 'x' }],
  ['RUN << EOF\na\nEOF', { command: ['/bin/sh', '-c', 'a\n'] }],
  ['ONBUILD RUN <<A\nb\nA', { onBuild: ['RUN <<A\nb\nA'] }],
  ['COPY a b .', { sources: ['a', 'b'], to: '/app/', unpacks: false }],
  ['ADD --unpack --keep-git-dir=true a b', { to: '/app/b', unpacks: true, keepsGitFolder: true }],
])('reads %j', (lines, meaning) => {
  expect(read(lines)).toMatchObject(meaning);
});

it.each([
  ['RNU a\nFROM other', 'line 2: unknown instruction: RNU'],
  ['COPY --checksum=a b c', 'unknown flag: --checksum: COPY takes --from'],
  ['COPY --parents a b', 'not implemented: COPY --parents (line 2)'],
  ['COPY --from=late a b\nFROM a AS late', 'the stage late comes later'],
  ['COPY --chmod=999 a b', 'invalid chmod'],
  ['COPY https://a/b c', 'use ADD'],
  ['RUN --network=other a', 'use default, none, host'],
  ['RUN --security=insecure a', 'not implemented'],
  ['RUN --mount=type=cache a', 'needs a target'],
  ['RUN --mount=type=tmpfs,target=/a,uid=1 a', "has no option 'uid'"],
  ['RUN --mount=type=secret,env=a;b a', 'bad env'],
  ['EXPOSE http', "invalid port 'http'"],
  ['HEALTHCHECK --retries=many CMD a', 'invalid --retries'],
  [`ENV A=a\n${'ENV A=$A$A$A$A\n'.repeat(20)}`, 'hold more than'],
  [`ENV A=${'a'.repeat(9000)}\nUSER \${A%*$A}`, 'pattern is too long'],
])('refuses %j', (lines, problem) => {
  expect(() => read(lines)).toThrow(problem);
});

it('keeps any value of --label as it is', () => {
  fc.assert(
    fc.property(fc.string(), (a) => void expect(read('', { a })).toMatchObject({ labels: { a } })),
    { seed: 16 },
  );
});

it('fails only with errors that users can read', () => {
  const keywords = fc.constantFrom(
    ...'RUN COPY ADD ENV ARG EXPOSE HEALTHCHECK ONBUILD FROM VOLUME SHELL'.split(' '),
  );
  const pieces = [
    '--mount=',
    'type=cache',
    'type=secret',
    ',target=',
    '--from=',
    '${PATH',
    '<<A',
    '\nA\n',
    ...' a1=/*%#}[]"\\',
  ];
  fc.assert(
    fc.property(keywords, fc.array(fc.constantFrom(...pieces)), (keyword, parts) => {
      try {
        read(`${keyword} ${parts.join('')}`);
      } catch (error) {
        expect(error).toBeInstanceOf(SkeinError);
      }
    }),
    { seed: 16, numRuns: 2000 },
  );
});

it('needs the stages that mounts and arguments name', () => {
  const text =
    'ARG S=c\nFROM x AS a\nFROM x AS b\nFROM x AS c\nFROM x\nARG S\nRUN --mount=from=a,target=/a y\nCOPY --from=$S a b';
  expect(neededStages(planStages(parseDockerfile(text), OPTIONS)).map(({ index }) => index)).toEqual([
    0, 2, 3,
  ]);
});

it('names the arguments that no ARG takes', () => {
  const given = new Map(['A', 'B', 'HTTP_PROXY'].map((name) => [name, '']));
  expect(unusedArguments(parseDockerfile('FROM x\nARG A=1'), given)).toEqual(['B']);
});

it.each([
  ['0640', false, 0o640],
  ['+x', false, 0o711],
  ['u=rwX,go=rX', false, 0o644],
  ['u=rwX,go=rX', true, 0o755],
  ['u-w+s', false, 0o4400],
])('--chmod=%s changes 600 (directory: %s)', (text, isDirectory, mode) => {
  expect(changeMode(text, 0o600, isDirectory)).toBe(mode);
});

it('an error repeats only the beginning of a long text', () => {
  const options = { escapeSign: '\\', variables: new Map() };
  expect(() => expandWord(`"${'a'.repeat(60_000)}`, options)).toThrow(/^.{300,400}not closed$/);
});
