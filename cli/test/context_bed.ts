// For tests only: a user with a config folder of its own, and daemons that say which cluster they belong to.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { ContextStore } from '../contexts/store.ts';
import { FakeDaemon, type RunOptions, skein } from './fake_daemon.ts';

export function contextBed() {
  const home = mkdtempSync(join(tmpdir(), 'skt-contexts-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  return {
    home,
    store: new ContextStore({ HOME: home }),
    run: (line: string, options: RunOptions = {}) =>
      skein(line.split(' '), { ...options, env: { HOME: home, ...options.env } }),
    /** @returns the file's path */
    write(name: string, text: string): string {
      mkdirSync(dirname(join(home, name)), { recursive: true });
      writeFileSync(join(home, name), text, { mode: 0o755 });
      return join(home, name);
    },
  };
}

export function managerOf(clusterId: string): object {
  return { LocalNodeState: 'active', ControlAvailable: true, Cluster: { ID: clusterId } };
}

/** `volume ls -q` prints its name. */
export async function namedDaemon(name: string, Swarm: object): Promise<FakeDaemon> {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  daemon.answers = {
    'GET /info': { json: { Swarm } },
    'GET /volumes': { json: { Volumes: [{ Name: name, Driver: 'local' }] } },
  };
  return daemon;
}
