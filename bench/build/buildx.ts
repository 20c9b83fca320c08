// Runs the newest buildx that deploy/prepare.sh --test has fetched: conda-forge's, or else Debian 13's.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Contender, run } from '../support/contender.ts';

const NEWEST = '/var/cache/skein-test/buildx/bin/docker-buildx';
const OF_DEBIAN = '/var/cache/skein-test/trixie/cli-plugins/docker-buildx';

/** @returns milliseconds */
export async function buildx(
  { engine, name }: Contender,
  folder: string,
  args: readonly string[],
): Promise<number> {
  const env = {
    PATH: process.env['PATH'],
    DOCKER_HOST: `unix://${engine.socket}`,
    DOCKER_CONFIG: join(folder, '..', `config-${name}`),
  };
  const started = performance.now();
  await run(existsSync(NEWEST) ? NEWEST : OF_DEBIAN, args, { cwd: folder, env });
  return performance.now() - started;
}
