// Finds the programs of conda-forge that `deploy/prepare.sh --test` installs if the machine has micromamba.
import { existsSync } from 'node:fs';

const PROGRAMS = {
  'docker-29': 'docker',
  buildx: 'docker-buildx',
  'compose-5': 'docker-compose',
  'traefik-3': 'traefik',
  'rclone-1': 'rclone',
  'restic-18': 'restic',
  'node-18': 'node',
};

/** The program's path, or undefined if it is not installed. Its tests then count as skipped: use `runIf`. */
export function condaTool(name: keyof typeof PROGRAMS): string | undefined {
  const path = `/var/cache/skein-test/${name}/bin/${PROGRAMS[name]}`;
  return existsSync(path) ? path : undefined;
}
