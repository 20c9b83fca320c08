// What the instructions of a stage have made of its config and its variables so far. Knows no files and no image store.
// It changes in place, because a copy for each instruction would cost the square of their number.
import { posix } from 'node:path';
import { signalOf } from '../../shared/container/signals.ts';
import { durationMs } from '../../shared/formats/duration.ts';
import type { ImageConfig } from '../image/api.ts';
import { badDockerfile, type Instruction, withHeredocs } from './parse.ts';
import { type ArgumentSources, declareArguments } from './stages.ts';
import {
  expandPaths,
  expandWord,
  expandWords,
  jsonWords,
  splitWords,
  type Variables,
  type WordOptions,
} from './words.ts';

const DEFAULT_SHELL = ['/bin/sh', '-c'];
const DEFAULT_PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const PORT_MAX = 65_535;

/** What a stage begins with, if its base has this config. */
export function inheritedConfig(config: ImageConfig): ImageConfig {
  const hasPath = config.env.some((line) => line.startsWith('PATH='));
  return { ...config, env: hasPath ? config.env : [...config.env, DEFAULT_PATH], onBuild: [] };
}

export class StageState implements WordOptions {
  readonly escapeSign: string;
  /** What `$NAME` means. The last `ARG` or `ENV` of a name counts. */
  readonly variables: Map<string, string>;
  /** Undefined: that of the base. */
  author: string | undefined;
  private readonly sources: ArgumentSources;
  private readonly env: Map<string, string>;
  private readonly labels: Map<string, string>;
  private readonly ports: Set<string>;
  private readonly volumes: Set<string>;
  private settings: Omit<ImageConfig, 'env' | 'labels' | 'exposedPorts' | 'volumes'>;
  /** An `ENTRYPOINT` drops the `CMD` of the base. */
  private hasOwnCmd = false;

  /** @param inherited the variables of the stage that this one is built on. Its `ENV` goes before its `ARG`. */
  constructor(config: ImageConfig, sources: ArgumentSources, inherited: Variables = new Map()) {
    this.escapeSign = sources.escapeSign;
    this.sources = sources;
    this.settings = config;
    this.env = new Map(config.env.map(pairOf));
    this.labels = new Map(Object.entries(config.labels));
    this.ports = new Set(config.exposedPorts);
    this.volumes = new Set(config.volumes);
    this.variables = new Map([...inherited, ...this.env]);
  }

  config(): ImageConfig {
    return {
      ...this.settings,
      env: [...this.env].map(([name, value]) => `${name}=${value}`),
      labels: Object.fromEntries(this.labels),
      exposedPorts: [...this.ports],
      volumes: [...this.volumes],
    };
  }

  /** A path as the stage sees it. */
  inWorkingDir(path: string): string {
    return posix.resolve('/', this.settings.workingDir, path);
  }

  inShell(text: string): readonly string[] {
    return [...(this.settings.shell ?? DEFAULT_SHELL), text];
  }

  /** Makes the changes of an instruction, besides those of files. @throws SkeinError `bad-dockerfile` */
  apply(instruction: Instruction): void {
    const { keyword, text, line } = instruction;
    switch (keyword) {
      case 'ARG':
        declareArguments(text, this.variables, this.sources);
        break;
      case 'ENV':
        for (const [name, value] of pairsOf(instruction, this)) {
          this.env.set(name, value);
          this.variables.set(name, value);
        }
        break;
      case 'LABEL':
        for (const [name, value] of pairsOf(instruction, this)) {
          this.labels.set(name, value);
        }
        break;
      case 'EXPOSE':
        for (const word of expandWords(jsonWords(text)?.join(' ') ?? text, this)) {
          for (const port of portsOf(word, line)) {
            this.ports.add(port);
          }
        }
        break;
      case 'VOLUME':
        for (const path of expandPaths(text, this)) {
          if (path.trim() === '') {
            throw badDockerfile(line, 'VOLUME specified can not be an empty string');
          }
          this.volumes.add(path.trim());
        }
        break;
      case 'MAINTAINER':
        this.author = text;
        break;
      default:
        this.hasOwnCmd ||= keyword === 'CMD';
        this.settings = { ...this.settings, ...this.settingsOf(instruction) };
    }
  }

  private settingsOf(instruction: Instruction): Partial<ImageConfig> {
    const { keyword, text, line } = instruction;
    switch (keyword) {
      case 'WORKDIR':
        return { workingDir: this.inWorkingDir(expandWord(text, this)) };
      case 'USER':
        return { user: expandWord(text, this) };
      case 'STOPSIGNAL': {
        const stopSignal = expandWord(text, this);
        if (signalOf(stopSignal) === undefined) {
          throw badDockerfile(line, `invalid signal '${stopSignal}': write for example SIGQUIT or 3`);
        }
        return { stopSignal };
      }
      case 'SHELL': {
        const shell = jsonWords(text);
        if (shell === undefined || shell.length === 0) {
          throw badDockerfile(line, 'SHELL requires the arguments to be in JSON form');
        }
        return { shell };
      }
      case 'CMD':
        return { cmd: jsonWords(text) ?? this.inShell(text) };
      case 'ENTRYPOINT':
        return { entrypoint: jsonWords(text) ?? this.inShell(text), ...(!this.hasOwnCmd && { cmd: [] }) };
      case 'HEALTHCHECK':
        return { healthcheck: readHealthcheck(instruction) };
      case 'ONBUILD':
        if (/^(?:ONBUILD|FROM|MAINTAINER)\b/i.test(text)) {
          throw badDockerfile(line, `${text.split(' ')[0]} is not allowed as an ONBUILD trigger`);
        }
        return { onBuild: [...(this.settings.onBuild ?? []), withHeredocs(instruction)] };
      default:
        return {};
    }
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

/** `A=1 B="2 3"`, or the old form `A 1 2`. */
function pairsOf({ text, line }: Instruction, options: WordOptions): readonly (readonly [string, string])[] {
  const expand = (word: string): string => expandWord(word, options);
  const words = splitWords(text, options.escapeSign);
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
