// Keeps rsync from sending one volume, so that its move runs for as long as a test needs it.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, vi } from 'vitest';
import { eventually } from './eventually.ts';
import { labName } from './lab.ts';

/** Register it before the cluster, because the daemons must find this rsync. The gate is closed at first. */
export function useRsyncGate(volume: string) {
  const folder = `/var/lib/${labName}-rsync-gate`;
  const wrapper = `#!/bin/sh
case $(pwd) in */volumes/${volume}/_data)
  while [ -e ${folder}/closed ]; do touch ${folder}/reached; sleep 0.3; done ;;
esac
exec /usr/bin/rsync "$@"
`;
  beforeAll(() => {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    writeFileSync(`${folder}/rsync`, wrapper, { mode: 0o755 });
    writeFileSync(`${folder}/closed`, '');
    vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true, force: true });
  });
  return {
    /** Every host sees it, and it is removed after the tests. */
    folder,
    reached: () => eventually(`rsync waits to send ${volume}`, 30_000, () => existsSync(`${folder}/reached`)),
    open: () => rmSync(`${folder}/closed`),
  };
}
