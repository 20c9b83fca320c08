// The checklist for a new field of a container spec. A field that one of its places forgets fails here.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { same } from '../../shared/model/same.ts';
import { containerSpec } from '../support/objects.ts';
import { isProduct, readFolder, ROOT } from './sources.ts';

interface Place {
  readonly name: string;
  /** A file, or a folder in which one file must handle the field. */
  readonly path: string;
  readonly handles: (text: string, field: string) => boolean;
  /** Fields that this place need not handle. */
  readonly except?: readonly string[];
}

const PAGE = 'docs/checklists/service-field.md';

/** Names that are no plain translation of the model's. */
const JSON_NAMES: Readonly<Record<string, string>> = {
  tty: 'TTY',
  dnsConfig: 'DNSConfig',
  stopGracePeriodMs: 'StopGracePeriod',
};
/** The API never shows these. It takes registry credentials in a header, and sets the pin itself. */
const HIDDEN = ['registryAuth', 'imagePin'];
/** Every value of these works, or the registry and the worker find out. */
const UNCHECKED = ['image', 'labels', 'command', 'args', 'dir', 'tty', 'openStdin', 'readOnly'].concat(
  ['hosts', 'dnsConfig', 'isolation', 'init'],
  HIDDEN,
);

/** In the order of the page. */
const PLACES: readonly Place[] = [
  {
    name: 'schema',
    path: 'proto/specs.proto',
    handles: (text, field) => hasWord(text, protoName(field)),
  },
  {
    name: 'wire out',
    path: 'shared/wire/objects/container.ts',
    handles: (text, field) => hasWord(halves(text, 'function decodeContainerSpec')[0], `spec.${field}`),
  },
  {
    name: 'wire in',
    path: 'shared/wire/objects/container.ts',
    handles: (text, field) => hasWord(halves(text, 'function decodeContainerSpec')[1], field),
  },
  { name: 'sample for the wire', path: 'test/support/arbitraries/containers.ts', handles: hasWord },
  {
    name: 'API in',
    path: 'daemon/api/swarm/json/container.ts',
    handles: (text, field) => text.includes(`('${jsonName(field)}')`),
    except: HIDDEN,
  },
  {
    name: 'API out',
    path: 'daemon/api/swarm/json/container.ts',
    handles: (text, field) => halves(text, 'function writeContainerSpec')[1].includes(` ${jsonName(field)}:`),
    except: HIDDEN,
  },
  {
    name: 'sample for the API',
    path: 'test/support/api/full_specs.ts',
    handles: (text, field) => text.includes(` ${jsonName(field)}:`),
    except: HIDDEN,
  },
  { name: 'check', path: 'shared/container', handles: isRead, except: UNCHECKED },
  // Only Windows has a choice of isolation.
  { name: 'worker', path: 'worker', handles: isRead, except: ['isolation'] },
  {
    name: 'command',
    path: 'cli/service',
    handles: (text, field) => hasWord(text, jsonName(field)),
    // Docker's command has no flag for the standard input of a service.
    except: ['openStdin', ...HIDDEN],
  },
];

function hasWord(text: string, word: string): boolean {
  return new RegExp(`\\b${word.replace('.', '\\.')}\\b`).test(text);
}

/** `spec.field`, or `const { field } = spec`. */
function isRead(text: string, field: string): boolean {
  const taken = [...text.matchAll(/const \{([^}]*)\} = \w*\.?(?:spec|container);/g)].map(([whole]) => whole);
  return (
    new RegExp(`\\b(?:spec|container)\\.${field}\\b`).test(text) || taken.some((line) => hasWord(line, field))
  );
}

function halves(text: string, at: string): readonly [string, string] {
  const position = text.indexOf(at);
  expect(position, at).toBeGreaterThan(0);
  return [text.slice(0, position), text.slice(position)];
}

function jsonName(field: string): string {
  return JSON_NAMES[field] ?? field.charAt(0).toUpperCase() + field.slice(1);
}

/** Durations are nanoseconds on the wire. */
function protoName(field: string): string {
  return field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).replace(/_ms$/, '_ns');
}

function read(path: string): string {
  if (/\.\w+$/.test(path)) {
    return readFileSync(join(ROOT, path), 'utf8');
  }
  const files = readFolder(path, /\.ts$/).filter(isProduct);
  // The managers check what needs the rest of the spec.
  const more = path === 'shared/container' ? [read('manager/control/checks/container_spec.ts')] : [];
  return [...files.map(({ text }) => text), ...more].join('\n');
}

const model = halves(read('shared/model/container.ts'), 'export interface ContainerSpec {')[1];
const FIELDS = [...model.slice(0, model.indexOf('\n}')).matchAll(/^ {2}readonly (\w+)\??:/gm)].map(
  ([, name = '']) => name,
);

describe('a field of a container spec', () => {
  it.each(PLACES)('is handled by: $name ($path)', ({ path, handles, except = [] }) => {
    const text = read(path);
    expect(FIELDS.length).toBeGreaterThan(20);
    const forgotten = FIELDS.filter((field) => !except.includes(field) && !handles(text, field));
    expect(forgotten, `see ${PAGE}`).toEqual([]);
    expect(handles(text, 'forgottenField')).toBe(false);
  });

  it.each(FIELDS)('makes another spec when it changes: %s', (field) => {
    expect(same(containerSpec(), { ...containerSpec(), [field]: 'changed' })).toBe(false);
  });

  it('has a page that names these places in order', () => {
    const page = read(PAGE);
    const positions = PLACES.map(({ path }) => page.indexOf(`\`${path}`, page.indexOf('\n1. ')));
    expect(positions).not.toContain(-1);
    expect(positions).toEqual([...positions].sort((one, other) => one - other));
  });
});
