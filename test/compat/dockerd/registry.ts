// Gives a network namespace a registry of its own: Debian's, with its images in memory.
import { spawn } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { run } from '../../cluster/support/command.ts';
import { eventually } from '../../cluster/support/eventually.ts';

const START_LIMIT_MS = 30_000;

/** @param signal ends it */
export async function serveRegistry(namespace: string, address: string, signal: AbortSignal): Promise<void> {
  const settings = `/tmp/${basename(namespace)}-registry.yml`;
  await writeFile(settings, `version: 0.1\nstorage: { inmemory: {} }\nhttp: { addr: "${address}" }\n`);
  const inside = `--net=${namespace}`;
  const child = spawn('nsenter', [inside, 'docker-registry', 'serve', settings], { stdio: 'ignore' });
  signal.addEventListener('abort', () => child.kill());
  await eventually('the registry', START_LIMIT_MS, () =>
    run('nsenter', [inside, 'bash', '-c', `: </dev/tcp/${address.replace(':', '/')}`]),
  ).finally(() => rm(settings));
}
