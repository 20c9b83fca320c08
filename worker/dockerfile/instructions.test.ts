// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of Dockerfiles look like this.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { SkeinError } from '../../shared/errors.ts';
import type { LocalImage } from '../image/api.ts';
import { checkFrontend, unusedArguments } from './checks.ts';
import { askedPath, plainSources } from './context_paths.ts';
import { readCopy } from './copy.ts';
import { changeMode } from './mode.ts';
import { parseDockerfile } from './parse.ts';
import { readRun } from './run.ts';
import { inheritedConfig, StageState } from './stage_state.ts';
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
  const state = new StageState(inheritedConfig(BASE.config), { ...OPTIONS, ...plan });
  const meanings = plan.target.instructions.map((instruction) => {
    state.apply(instruction);
    plainSources(instruction, plan.escapeSign);
    const reader = { RUN: readRun, COPY: readCopy, ADD: readCopy }[instruction.keyword];
    return reader?.(instruction, state) ?? state.config();
  });
  return meanings.at(-1);
}

it.each([
  [
    'RUN --mount=type=cache,target="a b" x',
    { mounts: [{ id: 'a b', target: '/app/a b', readOnly: false, sharing: 'shared' }] },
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
  ['RUN --device=a b', 'not implemented: RUN --device (line 2)'],
  ['COPY --from=late a b\nFROM a AS late\nCOPY --from=0 a b', 'the stage late comes later'],
  ['COPY --chmod=999 a b', 'invalid chmod'],
  ['COPY https://a/b c', 'use ADD'],
  ['RUN --network=other a', 'use default, none, host'],
  ['RUN --security=insecure a', 'not implemented'],
  ['RUN --mount=type=cache,target=/ a', 'needs a target'],
  ['RUN --mount=type=tmpfs,target=/a,uid=1 a', "has no option 'uid'"],
  ['RUN --mount=type=secret,env=a;b a', 'bad env'],
  ['EXPOSE http', "invalid port 'http'"],
  ['HEALTHCHECK --retries=many CMD a', 'invalid --retries'],
  [`ENV A=a\n${'ENV A=$A$A$A$A\n'.repeat(20)}`, 'hold more than'],
  [`ENV A=${'a'.repeat(9000)}\nUSER \${A%*$A}`, 'pattern is too long'],
])('refuses %j', (lines, problem) => {
  expect(() => read(lines)).toThrow(problem);
});

it('keeps any value of --label as it is', async () => {
  await fc.assert(
    fc.property(fc.string(), (a) => void expect(read('', { a })).toMatchObject({ labels: { a } })),
    { seed: 16 },
  );
});

it('fails only with errors that users can read', async () => {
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
  await fc.assert(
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

it.each(['FROM a\nRUN --device=b c', 'FROM $UNSET', 'FROM a\nCOPY --from=${ b c', 'FROM a\nCOPY --new b c'])(
  '%j refuses the file only if the stage is needed',
  (stage) => {
    const plan = (target: string) =>
      planStages(parseDockerfile(`${stage}\nFROM last`), { ...OPTIONS, target });
    expect(plan('').target.base).toBe('last');
    expect(() => plan('0')).toThrow(SkeinError);
  },
);

it.each([
  ['COPY ./a b/*.c $D/e /to', ['a', 'b/*.c']],
  ['COPY ["a b", "${C}", "/to"]', ['a b']],
  ['COPY --parents a/./b/**/c d[0] /to', ['a/b', '']],
  ['ADD https://a/b <<C /to\nC', []],
  ['COPY --from=a b c', []],
  ['RUN --mount=src=a,dst=b --mount=type=cache,dst=c --mount=from=d --mount=type=bind e', ['a', '']],
])('%j asks the client for %j before the first step', (line, paths) => {
  const sources = parseDockerfile(line).instructions.flatMap((one) => plainSources(one, '\\'));
  expect(sources.map(askedPath)).toEqual(paths);
});

it("takes Docker's frontend under any of its names, and no other", () => {
  const names = [
    'docker/dockerfile',
    'mirror:5000/docker/dockerfile:1.7-labs',
    'docker/dockerfile-upstream@sha256:0',
  ];
  expect(() => names.forEach(checkFrontend)).not.toThrow();
  expect(() => checkFrontend('dockerfile/other:1')).toThrow(
    'not implemented: the frontend dockerfile/other:1',
  );
});
