// One host with the web image, for the time of a bench. It is taken down also after Ctrl-C.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { importWebImage, webArchive } from './contender.ts';
import { Lab, labOptions, SkeinHost } from './lab.ts';

/** @param prepare gets the bench's temporary folder before the daemon starts */
export async function withWebHost(
  work: (host: SkeinHost, folder: string) => Promise<void>,
  prepare?: (folder: string) => void,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'skein-bench-'));
  prepare?.(folder);
  const host = new SkeinHost(new Lab(labOptions()));
  const clear = () => host.stop().finally(() => rm(folder, { recursive: true, force: true }));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void clear().finally(() => process.exit(1)));
  }
  try {
    await host.start();
    await importWebImage(host.engine, await webArchive(folder));
    await work(host, folder);
  } finally {
    await clear();
  }
}
