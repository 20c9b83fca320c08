// RUN as a Dockerfile writes it: the command, its network, and what is mounted for this one step. Pure.
import { posix } from 'node:path';
import {
  badDockerfile,
  type Instruction,
  isHeredoc,
  readSwitch,
  unsupported,
  withHeredocs,
} from './parse.ts';
import type { StageState } from './stage_state.ts';
import { expandWord, jsonWords } from './words.ts';

/** The script of `RUN <<EOF` with a first line `#!`. /dev is the container's own, so nothing of it gets into the layer. */
export const SCRIPT_PATH = '/dev/build-step';

export interface Access {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

interface FileMount {
  readonly target: string;
  /** A stage or image. */
  readonly from: string | undefined;
  readonly source: string;
  readonly readOnly: boolean;
}

export interface BindMount extends FileMount {
  readonly type: 'bind';
}

export interface CacheMount extends FileMount, Access {
  readonly type: 'cache';
  readonly id: string;
  readonly sharing: (typeof SHARING)[number];
}

/** What the client gives to the step. */
export interface ClientMount extends Access {
  readonly type: 'secret' | 'ssh';
  readonly target: string;
  readonly id: string;
  readonly isRequired: boolean;
  /** The variable that gets the secret. */
  readonly variable: string | undefined;
}

export type RunMount =
  | BindMount
  | CacheMount
  | ClientMount
  | {
      readonly type: 'tmpfs';
      readonly target: string;
      readonly sizeBytes: number;
      readonly readOnly: boolean;
    };

export interface Run {
  readonly command: readonly string[];
  readonly script: string | undefined;
  /** ENV and ARG. */
  readonly env: readonly string[];
  /** `default`: as the client says. */
  readonly network: (typeof NETWORKS)[number];
  readonly mounts: readonly RunMount[];
}

/** Each mount may need an overlay. Generated Dockerfiles have a few dozen. */
const FLAGS_MAX = 1000;
const NETWORKS = ['default', 'none', 'host'] as const;
const SHARING = ['shared', 'private', 'locked'] as const;
const TYPES = ['bind', 'cache', 'secret', 'ssh', 'tmpfs'] as const;
/** BuildKit takes these for every type of mount, also where they mean nothing. */
const COMMON_FIELDS = ['target', 'id', 'source', 'ro', 'rw'];
const FIELDS: Readonly<Record<RunMount['type'], readonly string[]>> = {
  bind: ['from'],
  cache: ['sharing', 'from', 'uid', 'gid', 'mode'],
  secret: ['env', 'required', 'uid', 'gid', 'mode'],
  ssh: ['required', 'uid', 'gid', 'mode'],
  tmpfs: ['size'],
};
const ALIASES = new Map(
  Object.entries({ dst: 'target', destination: 'target', src: 'source', readonly: 'ro', readwrite: 'rw' }),
);

/** @throws SkeinError `bad-dockerfile`, `not-implemented` */
export function readRun(instruction: Instruction, state: StageState): Run {
  const { text, flags, heredocs, line } = instruction;
  const values = (wanted: string): readonly string[] =>
    flags.filter(({ name }) => name === wanted).map(({ value }) => expandWord(value, state));
  const [security = 'sandbox'] = values('security');
  if (security !== 'sandbox') {
    throw unsupported(line, `RUN --security=${security}`);
  }
  // A here-document alone is a script. Behind a command, the shell reads it itself.
  const alone = isHeredoc(text) ? heredocs[0]?.text : undefined;
  const script = alone?.startsWith('#!') === true ? alone : undefined;
  if (flags.length > FLAGS_MAX) {
    throw badDockerfile(line, `RUN takes ${FLAGS_MAX} flags at most`);
  }
  const mounts = values('mount').map((value) => new MountFields(value, line));
  return {
    script,
    command:
      script === undefined
        ? (jsonWords(text) ?? state.inShell(alone ?? withHeredocs(instruction)))
        : [SCRIPT_PATH],
    env: [...state.variables].map(([name, value]) => `${name}=${value}`),
    network: oneOf(NETWORKS, values('network')[0], 'network', line),
    mounts: mounts.map((fields) =>
      readMount(fields, mounts.filter(({ type }) => type === fields.type).indexOf(fields), state),
    ),
  };
}

/** @param index among the mounts of its type */
function readMount(fields: MountFields, index: number, state: StageState): RunMount {
  const { type, line } = fields;
  const [id, source, asked] = [fields.text('id'), fields.text('source'), fields.text('target')];
  if (type === 'secret' || type === 'ssh') {
    const variable = fields.matching('env', /^[A-Za-z_]\w*$/);
    const name = id ?? (type === 'ssh' ? 'default' : (source ?? posix.basename(asked ?? variable ?? '')));
    if (name === '') {
      throw badDockerfile(line, 'RUN --mount=type=secret needs an id or a target');
    }
    const file =
      variable === undefined ? `/run/secrets/${posix.basename(name)}` : `/dev/build-secret.${index}`;
    return {
      type,
      id: name,
      variable,
      isRequired: fields.isOn('required') ?? false,
      target: state.inWorkingDir(asked ?? (type === 'ssh' ? `/run/buildkit/ssh_agent.${index}` : file)),
      ...fields.access(type === 'ssh' ? '600' : variable === undefined ? '400' : '444'),
    };
  }
  const target = state.inWorkingDir(asked ?? '.');
  if (target === '/') {
    throw badDockerfile(line, `RUN --mount=type=${type} needs a target other than /`);
  }
  const readOnly = fields.isOn('ro') ?? !(fields.isOn('rw') ?? type !== 'bind');
  if (type === 'tmpfs') {
    const size = fields.matching('size', /^\d{1,15}(?:\.\d+)? ?(?:[kmgt]i?)?b?$/i)?.toLowerCase() ?? '0';
    const power = ['k', 'm', 'g', 't'].findIndex((unit) => size.includes(unit)) + 1;
    return { type, target, readOnly, sizeBytes: Math.floor(Number.parseFloat(size) * 1024 ** power) };
  }
  const files = { target, readOnly, from: fields.text('from'), source: posix.resolve('/', source ?? '/') };
  if (type === 'bind') {
    return { type, ...files };
  }
  const sharing = oneOf(SHARING, fields.text('sharing'), 'sharing', line);
  return { type, ...files, id: id ?? posix.join(asked ?? '', '.'), sharing, ...fields.access('755') };
}

/** `type=cache,target=/a,ro` */
class MountFields {
  readonly type: RunMount['type'];
  readonly line: number;
  private readonly values = new Map<string, string>();

  constructor(text: string, line: number) {
    for (const field of text.split(',')) {
      const [name = '', ...value] = field.split('=');
      this.values.set(ALIASES.get(name.toLowerCase()) ?? name.toLowerCase(), value.join('='));
    }
    this.line = line;
    this.type = oneOf(TYPES, this.text('type'), 'type of mount', line);
    const known = [...COMMON_FIELDS, ...FIELDS[this.type]];
    const unknown = [...this.values.keys()].find((name) => name !== 'type' && !known.includes(name));
    if (unknown !== undefined) {
      throw badDockerfile(
        line,
        `RUN --mount=type=${this.type} has no option '${unknown}': it takes ${known.join(', ')}`,
      );
    }
  }

  text(name: string): string | undefined {
    return this.values.get(name) || undefined;
  }

  isOn(name: string): boolean | undefined {
    return readSwitch(name, this.values.get(name), this.line);
  }

  matching(name: string, form: RegExp): string | undefined {
    const text = this.values.get(name);
    if (text !== undefined && !form.test(text)) {
      throw badDockerfile(this.line, `RUN --mount has a bad ${name}: ${text}`);
    }
    return text;
  }

  access(defaultMode: string): Access {
    const id = (name: string): number => Number(this.matching(name, /^[0-3]?\d{1,9}$/) ?? 0);
    const mode = this.matching('mode', /^0?[0-7]{1,4}$/) ?? defaultMode;
    return { uid: id('uid'), gid: id('gid'), mode: Number.parseInt(mode, 8) };
  }
}

/** The first word is the default. */
function oneOf<T extends string>(
  words: readonly T[],
  text: string | undefined,
  what: string,
  line: number,
): T {
  const found = words.find((word) => text === undefined || word === text.toLowerCase());
  if (found === undefined) {
    throw badDockerfile(line, `unknown ${what} '${text}': use ${words.join(', ')}`);
  }
  return found;
}
