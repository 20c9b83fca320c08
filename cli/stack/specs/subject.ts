// What the parts of the translation from a project to specs work with.
import { counted } from '../../../shared/formats/amount_text.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { parseDuration } from '../../flags/duration.ts';
import { atPlace } from '../compose/errors.ts';
import type { LoadedProject } from '../compose/load.ts';
import type { Service } from '../compose/project.ts';
import type { KeyPath } from '../compose/tree.ts';
import type { DeclaredData } from '../files/payloads.ts';
import type { Binds } from '../files/read_binds.ts';
import type { ChosenImage } from '../images.ts';
import type { Remarks } from '../model.ts';

/** Services that one warning names. */
const MAX_NAMED = 8;

/** Everything that was read from the disk and the daemon. */
export interface Sources {
  readonly loaded: LoadedProject;
  readonly files: Binds;
  readonly declared: DeclaredData;
  /** By the key of the service. */
  readonly images: ReadonlyMap<string, ChosenImage>;
  /** The content of seccomp profiles, by the path in `security_opt`. */
  readonly profiles: ReadonlyMap<string, Buffer>;
  /** By the full name. */
  readonly stored: ReadonlyMap<string, ServiceSpec>;
  /** Names of those that some node has. */
  readonly volumes: ReadonlySet<string>;
  /** For every service. */
  readonly constraints: readonly string[];
}

/** One service in translation. */
export interface Subject {
  readonly key: string;
  readonly service: Service;
  readonly sources: Sources;
  /** Paths begin inside the service. */
  warn(path: KeyPath, text: string): void;
  refuse(path: KeyPath, text: string): void;
}

/** Collects remarks, each with its file and line. */
export class Notes implements Remarks {
  readonly problems: string[] = [];
  private readonly warned: { readonly path: KeyPath; readonly text: string }[] = [];
  private readonly loaded: LoadedProject;

  constructor(loaded: LoadedProject) {
    this.loaded = loaded;
  }

  /** The same warning about the same key stands once, at its first place. */
  get warnings(): readonly string[] {
    const alike = Map.groupBy(
      this.warned,
      ({ path, text }) => `${path.findLast((key) => typeof key === 'string')} ${text}`,
    );
    return [...alike.values()].flatMap((all) => {
      const others = [...new Map(all.map(({ path }) => [path.join(' '), path])).values()].slice(1);
      return all
        .slice(0, 1)
        .map(({ path, text }) => atPlace(this.loaded.locate(path), text + elsewhere(others)));
    });
  }

  warn(path: KeyPath, text: string): void {
    this.warned.push({ path, text });
  }

  refuse(path: KeyPath, text: string): void {
    this.problems.push(atPlace(this.loaded.locate(path), text));
  }
}

/** @param paths each begins with a section and a name in it */
function elsewhere(paths: readonly KeyPath[]): string {
  const owners = [...new Set(paths.map(([, name]) => name))];
  const named = owners.slice(0, MAX_NAMED).join(', ') + (owners.length > MAX_NAMED ? ', …' : '');
  return paths.length === 0 ? '' : ` (and ${counted(paths.length, 'more place')}, in ${named})`;
}

/** @param words the first is the default */
export function oneOf(
  { refuse }: Subject,
  path: KeyPath,
  written: string | undefined,
  words: readonly [string, ...string[]],
): string {
  const word = written?.toLowerCase() || words[0];
  if (!words.includes(word)) {
    refuse(path, `write one of ${words.join(', ')}`);
  }
  return word;
}

export function defined<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as ReturnType<
    typeof defined<T>
  >;
}

/** The managers store whole milliseconds. */
export function nanoseconds(duration: string | undefined): number | undefined {
  return duration === undefined ? undefined : Math.ceil(parseDuration(duration) / 1e6) * 1e6;
}

/** To Compose, braces are text. Only Swarm's own placeholders stay placeholders. */
export function asTemplate(text: string): string {
  const isTemplate =
    /\{\{[^{}]*\.(?:Service\.(?:ID|Name|Labels)|Node\.(?:ID|Hostname|Platform)|Task\.(?:ID|Name|Slot))|\{\{ ?["`]\{\{/.test(
      text,
    );
  return isTemplate ? text : text.replaceAll('{{', '{{"{{"}}');
}
