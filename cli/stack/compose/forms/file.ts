// The form of a whole compose file, with its networks, volumes, secrets and configs.
import { find, itemsOf, refuse, textAt, type Tree, withEntries, withEntry } from '../tree.ts';
import {
  type Form,
  kept,
  listOf,
  mapOf,
  orOne,
  record,
  refined,
  single,
  withShort,
  withTypes,
} from './form.ts';
import { SERVICE } from './service.ts';
import { BOOLEAN, COUNT, LOCAL_FILE, OPTIONS, PAIRS, PATH, TEXT, TEXTS } from './values.ts';

const EXTERNAL: Form = {
  ...BOOLEAN,
  schema: withTypes(record({ name: TEXT }).schema, 'boolean', 'string'),
  read: (tree) => (tree.value instanceof Map ? tree : BOOLEAN.read(tree)),
};

/** Older files write `external: {name: NAME}`. */
function withOuterName(resource: Tree): Tree {
  const external = find(resource, 'external');
  if (!(external?.value instanceof Map)) {
    return resource;
  }
  const outer = find(resource, 'name');
  const name = find(external, 'name') ?? outer;
  if (outer !== undefined && outer.value !== name?.value) {
    refuse(external, 'has another name than "name". Write "external: true"');
  }
  return withEntries(resource, [
    ['name', name],
    ['external', { ...external, value: true }],
  ]);
}

const RESOURCE = { name: TEXT, external: EXTERNAL, labels: PAIRS };
const DRIVER = { driver: TEXT, driver_opts: OPTIONS };
const CONTENT = { file: PATH, environment: TEXT, template_driver: TEXT };

const POOL = record({ subnet: TEXT, gateway: TEXT, ip_range: TEXT, aux_addresses: OPTIONS });

/** A later file says which pools there are. It keeps the settings of a pool with the same subnet. */
const POOLS: Form = {
  ...listOf(POOL),
  merge(earlier, later) {
    const before = new Map(itemsOf(earlier).map((pool) => [textAt(pool, 'subnet'), pool]));
    const value = itemsOf(later).map((pool) => POOL.merge(before.get(textAt(pool, 'subnet')) ?? pool, pool));
    return { ...later, value };
  },
};

const NETWORK = record(
  {
    ...RESOURCE,
    ...DRIVER,
    ipam: record({ driver: TEXT, config: POOLS, options: OPTIONS }),
    attachable: BOOLEAN,
    internal: BOOLEAN,
    enable_ipv4: kept(BOOLEAN),
    enable_ipv6: kept(BOOLEAN),
  },
  { defaults: () => ({ ipam: {} }) },
);

/** The device of a local volume may be a folder. */
const VOLUME = refined(record({ ...RESOURCE, ...DRIVER }), (volume) => {
  const options = find(volume, 'driver_opts');
  const device = find(options, 'device');
  const isFolder = textAt(volume, 'driver') === 'local' && textAt(options, 'o') === 'bind';
  return isFolder && options && device
    ? withEntry(volume, 'driver_opts', withEntry(options, 'device', PATH.read(device)))
    : volume;
});

function section(form: Form): Form {
  const map = mapOf({ ...refined(form, withOuterName), schema: withTypes(form.schema, 'null') });
  return { ...map, schema: { ...map.schema, propertyNames: { pattern: '^[\\w.-]+$' } } };
}

const INCLUDE = record({
  path: orOne(listOf(LOCAL_FILE)),
  env_file: orOne(listOf(PATH)),
  project_directory: PATH,
});
const MODEL = record(
  { name: TEXT, model: TEXT, context_size: COUNT, runtime_flags: TEXTS },
  { required: ['model'] },
);

export const FILE = record(
  {
    version: { ...single(['string', 'number']), isEmpty: () => true },
    name: TEXT,
    include: listOf(withShort(INCLUDE, (path) => ({ path }))),
    services: section(SERVICE),
    networks: section(NETWORK),
    volumes: section(VOLUME),
    secrets: section(record({ ...RESOURCE, ...DRIVER, ...CONTENT })),
    configs: section(record({ ...RESOURCE, ...CONTENT, content: kept(TEXT) })),
    models: section(MODEL),
  },
  { keepsExtensions: true, defaults: () => ({ services: {} }) },
);
