// The forms of what a service mounts: volumes, binds, secrets, configs and devices. Files merge them by their targets.
import { posix } from 'node:path';
import { find, type Literal, refuse, textAt, type Tree, warn, withEntry } from '../tree.ts';
import { type Form, listOf, parsed, record, refined, withShort } from './form.ts';
import {
  ANY_TEXT,
  BOOLEAN,
  BYTES,
  emptyHint,
  oneOf,
  PAIRS,
  PATH,
  scalar,
  TEXT,
  wholeNumber,
} from './values.ts';

const PROPAGATION = /^r?(?:private|shared|slave)$/;
/** The last three only mean something to Docker Desktop. */
const OTHER_OPTIONS = /^(?:ro|rw|z|Z|nocopy|cached|delegated|consistent)$/;

function longMount(text: string, tree: Tree): Literal {
  // A colon after the letter of a Windows drive divides nothing.
  const parts = text.split(/(?<!^[A-Za-z](?=:\\|:\/[^:]*:\/)):/);
  if (parts.length > 3 || parts.includes('')) {
    refuse(tree, `must look like SOURCE:TARGET or SOURCE:TARGET:ro${emptyHint(tree)}`);
  }
  const [source = '', target, flags] = parts;
  if (target === undefined) {
    return { type: 'volume', target: source, volume: {} };
  }
  const options = flags?.split(',') ?? [];
  const last = (pattern: RegExp) => options.findLast((option) => pattern.test(option));
  if (options.some((option) => !PROPAGATION.test(option) && !OTHER_OPTIONS.test(option))) {
    warn(
      tree,
      'an unknown option is ignored. Known ones are ro, rw, z, Z, nocopy and the kinds of propagation',
    );
  }
  const isBind = /^(?:[./~]|\\\\|.:)/.test(source);
  const bind = { selinux: last(/^z$/i), propagation: last(PROPAGATION) };
  const volume = { nocopy: options.includes('nocopy') || undefined };
  return {
    type: isBind ? 'bind' : 'volume',
    source,
    target,
    read_only: last(/^r[ow]$/) === 'ro' || undefined,
    bind: isBind || bind.selinux || bind.propagation ? bind : undefined,
    volume: !isBind || volume.nocopy ? volume : undefined,
  };
}

/** YAML has already read a number as octal or as decimal. A text is octal. */
function modeOf(text: string, tree: Tree): number | undefined {
  if (typeof tree.value === 'number') {
    return wholeNumber(text, 0, 0o7777);
  }
  return /^(?:0o?)?[0-7]{1,4}$/.test(text) ? Number.parseInt(text.replace('o', ''), 8) : undefined;
}

const A_MODE = 'an octal mode such as 0440';

const MOUNT = record(
  {
    type: oneOf('bind', 'volume', 'tmpfs', 'cluster', 'npipe', 'image'),
    source: TEXT,
    target: scalar('string', 'a path', (text) => (text === '' ? undefined : posix.join(text, '.'))),
    read_only: BOOLEAN,
    consistency: TEXT,
    bind: record({
      create_host_path: { ...BOOLEAN, isEmpty: (value) => value === true },
      propagation: TEXT,
      recursive: oneOf('enabled', 'disabled', 'writable', 'readonly'),
      selinux: oneOf('z', 'Z'),
    }),
    volume: record({ labels: PAIRS, nocopy: BOOLEAN, subpath: TEXT }),
    tmpfs: record({ size: BYTES, mode: scalar('number', A_MODE, modeOf) }),
    image: record({ subpath: TEXT }),
  },
  { required: ['type', 'target'] },
);

function withAbsoluteSource(mount: Tree): Tree {
  if (textAt(mount, 'type') !== 'bind') {
    return mount;
  }
  const source = find(mount, 'source');
  if (!source?.value) {
    refuse(mount, `a bind needs a source${emptyHint(source ?? mount)}`);
  }
  return withEntry(mount, 'source', PATH.read(source));
}

const targetOf = (item: Tree) => textAt(item, 'target');

export const MOUNTS = listOf(parsed(withShort(refined(MOUNT, withAbsoluteSource), longMount)), targetOf);

function longDevice(text: string, tree: Tree): Literal {
  const [source, target, permissions = 'rwm', ...rest] = text.split(':');
  if (!source || rest.length > 0) {
    refuse(tree, `must look like SOURCE, SOURCE:TARGET or SOURCE:TARGET:rwm${emptyHint(tree)}`);
  }
  return { source, target: target || source, permissions };
}

const DEVICE = record({ source: TEXT, target: TEXT, permissions: TEXT }, { required: ['source'] });
export const DEVICES = listOf(parsed(withShort(DEVICE, longDevice)), targetOf);

/** @param folder where a file without a target goes */
function fileReferences(folder: string, { showsTarget }: { readonly showsTarget: boolean }): Form {
  const usualTarget = (item: Tree) => `${folder}/${textAt(item, 'source')}`;
  const reference = record(
    {
      source: TEXT,
      target: TEXT,
      uid: ANY_TEXT,
      gid: ANY_TEXT,
      mode: scalar('number', A_MODE, (text, tree) => modeOf(text, tree)?.toString(8).replace(/^/, '0')),
    },
    { required: ['source'], defaults: (item) => (showsTarget ? { target: usualTarget(item) } : {}) },
  );
  return listOf(
    withShort(reference, (source) => ({ source })),
    (item) => targetOf(item) ?? usualTarget(item),
  );
}

export const SECRET_REFERENCES = fileReferences('/run/secrets', { showsTarget: true });
export const FILE_REFERENCES = fileReferences('', { showsTarget: false });
