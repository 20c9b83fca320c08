// The indexes that a table of the store may have.

export const INDEX_NAMES = [
  'name',
  'foldedName',
  'port',
  'service',
  'node',
  'slot',
  'desiredState',
  'network',
  'secret',
  'config',
  'role',
  'data',
  'hostname',
  'domain',
] as const;

export type IndexName = (typeof INDEX_NAMES)[number];

/** The indexes whose objects are in the order of ids. */
export type IdIndexName = Exclude<IndexName, 'slot'>;
