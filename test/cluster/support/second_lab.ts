// Runs before each file that shares the machine with another (test/cluster.config.ts). The second of vitest's two workers
// gets a lab of its own, in the next subnet. test/run.sh knows its name too.
if (process.env['VITEST_POOL_ID'] === '2') {
  const { SKEIN_LAB: name = 'skein', SKEIN_LAB_SUBNET: subnet = '10.99.0' } = process.env;
  // A prefix, because the names of interfaces are cut at their end.
  process.env['SKEIN_LAB'] = `b-${name}`;
  process.env['SKEIN_LAB_SUBNET'] = subnet.replace(/\d+$/, (last) => String(Number(last) + 1));
}
