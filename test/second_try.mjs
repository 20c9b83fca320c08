// Says which files of tests may run a second time after a failure. Every other file has one try, so a new one has too.
// Never name a test of safety here: of lost data, secrets, kill -9, partitions or dropped requests. A rare loss would pass.
const CLUSTER_TESTS = [
  'attachable',
  'container',
  'diagnosis',
  'figures',
  'host_networks',
  'images',
  'ipv6_only',
  'names_under_load',
  'network_features',
  'network_use',
  'overlay',
  'propagation',
  'ui',
  'ui_large',
];

/** @param path from the project's root */
export function mayRepeat(path) {
  const name = /^test\/cluster\/(?:.*\/)?(\w+)\.test\.ts$/.exec(path)?.[1];
  return path.startsWith('test/compat/') || CLUSTER_TESTS.includes(name);
}
