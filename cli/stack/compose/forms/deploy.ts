// The forms of `deploy`, and of the limits and devices that a service may also ask for outside of it.
import { find, refuse, type Tree } from '../tree.ts';
import { type Form, kept, listOf, mapOf, parsed, record, replaced, withShort, withTypes } from './form.ts';
import {
  BYTES,
  COUNT,
  DECIMAL,
  DURATION,
  INTEGER,
  oneOf,
  PAIRS,
  scalar,
  TEXT,
  TEXTS,
  wholeNumber,
} from './values.ts';

const DEVICE_REQUEST = record(
  {
    capabilities: TEXTS,
    count: scalar('number', 'a whole number or "all"', (text) =>
      /^all$/i.test(text) ? -1 : wholeNumber(text, -1),
    ),
    device_ids: TEXTS,
    driver: TEXT,
    options: PAIRS,
  },
  { defaults: (tree) => (find(tree, 'count') || find(tree, 'device_ids') ? {} : { count: -1 }) },
);

export const GPUS = parsed(
  withShort(listOf(DEVICE_REQUEST), (text, tree) =>
    text === 'all' ? [{ count: -1 }] : refuse(tree, 'must be "all" or a list'),
  ),
);

const SOFT_AND_HARD = record({ soft: kept(INTEGER), hard: kept(INTEGER) }, { required: ['soft', 'hard'] });
const formOfUlimit = (tree: Tree) => (tree.value instanceof Map ? SOFT_AND_HARD : INTEGER);

export const ULIMITS = mapOf({
  ...replaced(SOFT_AND_HARD),
  schema: withTypes(SOFT_AND_HARD.schema, 'number', 'string'),
  read: (tree) => formOfUlimit(tree).read(tree),
  finish: (tree) => formOfUlimit(tree).finish(tree),
});

const RATES = listOf(record({ path: TEXT, rate: BYTES }, { required: ['path'] }));

export const BLOCK_IO = record({
  weight: COUNT,
  weight_device: listOf(record({ path: TEXT, weight: COUNT }, { required: ['path'] })),
  device_read_bps: RATES,
  device_read_iops: RATES,
  device_write_bps: RATES,
  device_write_iops: RATES,
});

const PAUSE: Form = { ...DURATION, isEmpty: (value) => value === '0s' };

const UPDATE = record({
  parallelism: kept(COUNT),
  delay: PAUSE,
  failure_action: TEXT,
  monitor: PAUSE,
  max_failure_ratio: DECIMAL,
  order: oneOf('start-first', 'stop-first'),
});

export const DEPLOY = record(
  {
    mode: TEXT,
    replicas: kept(COUNT),
    endpoint_mode: TEXT,
    labels: PAIRS,
    update_config: UPDATE,
    rollback_config: UPDATE,
    restart_policy: record({ condition: TEXT, delay: DURATION, max_attempts: kept(COUNT), window: DURATION }),
    resources: record({
      limits: record({ cpus: DECIMAL, memory: BYTES, pids: INTEGER }),
      reservations: record({
        cpus: DECIMAL,
        memory: BYTES,
        devices: listOf(DEVICE_REQUEST),
        generic_resources: listOf(
          record({ discrete_resource_spec: record({ kind: TEXT, value: kept(COUNT) }) }),
        ),
      }),
    }),
    placement: record({
      constraints: TEXTS,
      preferences: listOf(record({ spread: TEXT })),
      max_replicas_per_node: COUNT,
    }),
  },
  { defaults: () => ({ resources: {}, placement: {} }) },
);
