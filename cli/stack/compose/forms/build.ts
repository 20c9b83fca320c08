// The form of a service's `build`.
import { entriesOf, plain, textAt } from '../tree.ts';
import { ULIMITS } from './deploy.ts';
import { type Form, orOne, record, single, withShort } from './form.ts';
import { FILE_REFERENCES } from './mounts.ts';
import { EXTRA_HOSTS } from './networking.ts';
import {
  ANY_TEXT,
  BOOLEAN,
  BYTES,
  ENVIRONMENT,
  PAIRS,
  pairsOf,
  PATH,
  TEXT,
  TEXT_SET,
  TEXTS,
} from './values.ts';

const NO_FOLDER = /^(?:[\w+-]+:\/\/|git@|github\.com\/|service:)/;

const CONTEXT = single(['string'], (tree) =>
  NO_FOLDER.test(String(tree.value)) ? tree : PATH.read({ ...tree, value: tree.value || '.' }),
);

/** An argument that nothing sets keeps the default of the Dockerfile. */
const ARGUMENTS: Form = {
  ...ENVIRONMENT,
  finish: (tree) =>
    Object.fromEntries(
      entriesOf(tree).flatMap(([name, child]) => (child.value === null ? [] : [[name, plain(child)]])),
    ),
};

const SSH: Form = {
  ...PAIRS,
  finish: (tree) => entriesOf(tree).map(([id, { value }]) => (value === '' ? id : `${id}=${value}`)),
};

const LONG_BUILD = record(
  {
    context: CONTEXT,
    dockerfile: TEXT,
    dockerfile_inline: TEXT,
    additional_contexts: pairsOf(CONTEXT),
    args: ARGUMENTS,
    cache_from: TEXTS,
    cache_to: TEXTS,
    entitlements: TEXTS,
    extra_hosts: EXTRA_HOSTS,
    isolation: TEXT,
    labels: PAIRS,
    network: TEXT,
    no_cache: BOOLEAN,
    no_cache_filter: orOne(TEXTS),
    platforms: TEXTS,
    privileged: BOOLEAN,
    provenance: ANY_TEXT,
    pull: BOOLEAN,
    sbom: ANY_TEXT,
    secrets: FILE_REFERENCES,
    shm_size: BYTES,
    ssh: SSH,
    tags: TEXT_SET,
    target: TEXT,
    ulimits: ULIMITS,
  },
  {
    defaults: (tree) => ({
      context: tree.origin.scope.projectDirectory,
      ...(!textAt(tree, 'dockerfile_inline') && { dockerfile: 'Dockerfile' }),
    }),
  },
);

export const BUILD = withShort(LONG_BUILD, (context) => ({ context }));
