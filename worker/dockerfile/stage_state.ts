// What a stage of a build has come to: its image so far, and what instructions without files change in its config. Pure.
import { posix } from 'node:path';
import { durationMs } from '../../shared/formats/duration.ts';
import type { ImageConfig, LocalImage } from '../image/api.ts';
import { badDockerfile, type Instruction, withHeredocs } from './parse.ts';
import { argumentsOf } from './stages.ts';
import { expandWord, expandWords, jsonWords, splitWords, type Variables } from './words.ts';

export interface StageState {
  readonly image: LocalImage;
  readonly author: string;
  readonly config: ImageConfig;
  /** `CMD` was given in this Dockerfile. An `ENTRYPOINT` drops one of the base image. */
  readonly hasOwnCmd: boolean;
  /** `ARG`s that the stage has named. */
  readonly args: Variables;
}

export interface StageInput {
  readonly escapeSign: string;
  readonly buildArgs: Variables;
  readonly globals: Variables;
}

const DEFAULT_SHELL = ['/bin/sh', '-c'];
const DEFAULT_PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const PORT_MAX = 65_535;

export function firstState(image: LocalImage): StageState {
  const { config } = image;
  const env = config.env.some((line) => line.startsWith('PATH='))
    ? config.env
    : [...config.env, DEFAULT_PATH];
  return { image, author: '', config: { ...config, env, onBuild: [] }, hasOwnCmd: false, args: new Map() };
}

/** What `$NAME` means in the stage: `ENV` goes before `ARG`. */
export function variablesOf({ config, args }: Pick<StageState, 'config' | 'args'>): Variables {
  return new Map([...args, ...config.env.map(pairOf)]);
}

export function shellOf({ config }: Pick<StageState, 'config'>): readonly string[] {
  return config.shell ?? DEFAULT_SHELL;
}

/** A path as the stage sees it. */
export function inWorkingDir({ config }: Pick<StageState, 'config'>, path: string): string {
  return posix.resolve('/', config.workingDir, path);
}

/**
 * What an instruction changes besides files.
 * @throws SkeinError `bad-dockerfile`
 */
export function changeState(state: StageState, instruction: Instruction, input: StageInput): StageState {
  const { keyword, text, line, heredocs } = instruction;
  const { escapeSign } = input;
  const variables = variablesOf(state);
  const word = (one: string): string => expandWord(one, { escapeSign, variables });
  const words = (): readonly string[] =>
    jsonWords(text)?.map(word) ?? expandWords(text, { escapeSign, variables });
  const { config } = state;
  const next = (change: Partial<ImageConfig>, more: Partial<StageState> = {}): StageState => ({
    ...state,
    config: { ...config, ...change },
    ...more,
  });
  switch (keyword) {
    case 'ARG':
      return { ...state, args: readArgs(state, text, input) };
    case 'ENV': {
      const env = new Map(config.env.map(pairOf));
      for (const [name, value] of pairsOf(text, escapeSign, word, line)) {
        env.set(name, value);
      }
      return next({ env: [...env].map(([name, value]) => `${name}=${value}`) });
    }
    case 'LABEL':
      return next({
        labels: { ...config.labels, ...Object.fromEntries(pairsOf(text, escapeSign, word, line)) },
      });
    case 'WORKDIR':
      return next({ workingDir: inWorkingDir(state, word(text)) });
    case 'USER':
      return next({ user: word(text) });
    case 'EXPOSE':
      return next({
        exposedPorts: [...new Set([...config.exposedPorts, ...words().flatMap((one) => portsOf(one, line))])],
      });
    case 'VOLUME':
      return next({ volumes: [...new Set([...config.volumes, ...words()])] });
    case 'STOPSIGNAL':
      return next({ stopSignal: word(text) });
    case 'SHELL': {
      const shell = jsonWords(text);
      if (shell === undefined || shell.length === 0) {
        throw badDockerfile(line, 'SHELL requires the arguments to be in JSON form');
      }
      return next({ shell });
    }
    case 'CMD':
      return next({ cmd: commandOf(state, text) }, { hasOwnCmd: true });
    case 'ENTRYPOINT':
      return next({ entrypoint: commandOf(state, text), ...(!state.hasOwnCmd && { cmd: [] }) });
    case 'HEALTHCHECK':
      return next({ healthcheck: readHealthcheck(instruction) });
    case 'ONBUILD':
      if (/^(?:ONBUILD|FROM|MAINTAINER)\b/i.test(text)) {
        throw badDockerfile(line, `${text.split(' ')[0]} is not allowed as an ONBUILD trigger`);
      }
      return next({ onBuild: [...(config.onBuild ?? []), withHeredocs({ text, heredocs })] });
    case 'MAINTAINER':
      return { ...state, author: text };
    default:
      return state;
  }
}

/** The `config` section of the image, in its JSON names. */
export function configSection(config: ImageConfig): Readonly<Record<string, unknown>> {
  const { healthcheck } = config;
  const named = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, {}]));
  return {
    User: config.user,
    Env: config.env,
    Entrypoint: config.entrypoint.length === 0 ? null : config.entrypoint,
    Cmd: config.cmd.length === 0 ? null : config.cmd,
    WorkingDir: config.workingDir,
    Labels: Object.keys(config.labels).length === 0 ? null : config.labels,
    ...(config.exposedPorts.length > 0 && { ExposedPorts: named(config.exposedPorts) }),
    ...(config.volumes.length > 0 && { Volumes: named(config.volumes) }),
    ...(config.stopSignal !== '' && { StopSignal: config.stopSignal }),
    ...(config.shell !== undefined && { Shell: config.shell }),
    OnBuild: config.onBuild === undefined || config.onBuild.length === 0 ? null : config.onBuild,
    ...(healthcheck !== undefined && {
      Healthcheck: {
        Test: healthcheck.test,
        Interval: healthcheck.intervalMs * 1e6,
        Timeout: healthcheck.timeoutMs * 1e6,
        StartPeriod: healthcheck.startPeriodMs * 1e6,
        ...(healthcheck.startIntervalMs !== undefined && {
          StartInterval: healthcheck.startIntervalMs * 1e6,
        }),
        Retries: healthcheck.retries,
      },
    }),
  };
}

function readArgs(
  state: StageState,
  text: string,
  { escapeSign, buildArgs, globals }: StageInput,
): Variables {
  const args = new Map(state.args);
  for (const [name, value] of argumentsOf(text, escapeSign, variablesOf(state))) {
    const given = buildArgs.get(name) ?? value ?? globals.get(name);
    if (given !== undefined) {
      args.set(name, given);
    }
  }
  return args;
}

/** `A=1 B="2 3"`, or the old form `A 1 2`. */
function pairsOf(
  text: string,
  escapeSign: string,
  expand: (word: string) => string,
  line: number,
): readonly (readonly [string, string])[] {
  const words = splitWords(text, escapeSign);
  if (!(words[0] ?? '').includes('=')) {
    const [, name = '', value] = /^(\S+)\s+([\s\S]+)$/.exec(text) ?? [];
    if (value === undefined) {
      throw badDockerfile(line, 'it must have two arguments, or NAME=value');
    }
    return [[expand(name), expand(value)]];
  }
  return words.map((word) => {
    const at = word.indexOf('=');
    if (at < 1) {
      throw badDockerfile(line, `can't find = in "${word}": write NAME=value`);
    }
    return [expand(word.slice(0, at)), expand(word.slice(at + 1))];
  });
}

function commandOf(state: StageState, text: string): readonly string[] {
  return jsonWords(text) ?? [...shellOf(state), text];
}

function readHealthcheck({ text, flags, line }: Instruction): ImageConfig['healthcheck'] & object {
  const flag = (name: string) => flags.find((one) => one.name === name)?.value;
  const duration = (name: string) => flagDurationMs(flag(name), name, line);
  const [, kind = '', rest = ''] = /^(\S+)\s*([\s\S]*)$/.exec(text) ?? [];
  if (kind.toUpperCase() !== 'NONE' && kind.toUpperCase() !== 'CMD') {
    throw badDockerfile(line, `unknown type "${kind}" in HEALTHCHECK: it is CMD or NONE`);
  }
  if ((kind.toUpperCase() === 'NONE') !== (rest === '')) {
    throw badDockerfile(line, 'HEALTHCHECK takes NONE alone, or CMD and a command');
  }
  if (!/^\d{1,9}$/.test(flag('retries') ?? '0')) {
    throw badDockerfile(line, `invalid --retries '${flag('retries')}': write a number`);
  }
  const command = jsonWords(rest);
  const test =
    kind.toUpperCase() === 'NONE'
      ? ['NONE']
      : command === undefined
        ? ['CMD-SHELL', rest]
        : ['CMD', ...command];
  const startIntervalMs = duration('start-interval');
  return {
    test,
    intervalMs: duration('interval'),
    timeoutMs: duration('timeout'),
    startPeriodMs: duration('start-period'),
    ...(startIntervalMs > 0 && { startIntervalMs }),
    retries: Number(flag('retries') ?? 0),
  };
}

function flagDurationMs(text: string | undefined, name: string, line: number): number {
  const ms = durationMs(text ?? '0');
  if (ms === undefined) {
    throw badDockerfile(line, `invalid duration '${text}' of --${name}: write for example 30s or 1m30s`);
  }
  return ms;
}

/** `80`, `80/udp`, `8000-8002`. */
function portsOf(text: string, line: number): readonly string[] {
  const [, from, to = from, protocol = 'tcp'] =
    /(?:^|:)(\d+)(?:-(\d+))?(?:\/(tcp|udp|sctp))?$/i.exec(text) ?? [];
  const [first, last] = [Number(from), Number(to)];
  if (!(first <= last && last <= PORT_MAX)) {
    throw badDockerfile(line, `invalid port '${text}': write for example 80, 53/udp or 8000-8010`);
  }
  return Array.from({ length: last - first + 1 }, (_, at) => `${first + at}/${protocol.toLowerCase()}`);
}

function pairOf(line: string): [name: string, value: string] {
  const at = line.indexOf('=');
  return at < 0 ? [line, ''] : [line.slice(0, at), line.slice(at + 1)];
}
