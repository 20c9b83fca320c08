import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SKEIN_VERSION as OF_COMMAND } from '../../cli/version.ts';
import { SKEIN_VERSION as OF_DAEMON } from '../../daemon/api/version.ts';
import { ROOT } from '../rules/sources.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

it('the programs, the changelog and the names of packages have one version', () => {
  const newest = /^## (\d\S+)/m.exec(read('CHANGELOG.md'))?.[1];
  const packages = ['README.md', 'docs/operating.md', 'docs/move-from-swarm.md'].flatMap(
    (page) => read(page).match(/(?<=skein[_-]|releases\/)\d+\.\d+\.\d+/g) ?? [],
  );
  expect([...new Set([OF_COMMAND, OF_DAEMON, newest, ...packages])]).toEqual([
    JSON.parse(read('package.json')).version,
  ]);
});
