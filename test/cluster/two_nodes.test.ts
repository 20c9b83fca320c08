// The files of ./two_nodes leave their manager and worker sound, so they share one cluster. `-t NAME` runs one of them.
import { readdirSync } from 'node:fs';
import { afterAll, describe } from 'vitest';
import { useRaised } from './support/cluster.ts';
import { cluster, emptyCluster } from './two_nodes/cluster.ts';

const NAMES = readdirSync(new URL('two_nodes', import.meta.url))
  .map((file) => file.replace(/\.ts$/, ''))
  .filter((name) => name !== 'cluster')
  .sort();

useRaised(cluster, () => cluster.raise());

describe.each(NAMES)('%s', async (name) => {
  afterAll(emptyCluster);
  await import(`./two_nodes/${name}.ts`);
});
