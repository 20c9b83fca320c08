// Limits the size of volumes on this node, by project quotas.
import { createHash } from 'node:crypto';
import { errorMessage } from '../../shared/errors.ts';
import { limitDirectory } from '../kernel/files/quota.ts';
import type { LocalVolume } from './api.ts';
import { noSizeLimits } from './errors.ts';

/** Project numbers for one skeind. Each skeind has its own range, which other programs are unlikely to use. */
const PROJECTS = 0x1_0000;

/** Returns a project number that nothing else in the directory has. */
export function freeProject(directory: string, volumes: readonly Pick<LocalVolume, 'project'>[]): number {
  const first = createHash('sha256').update(directory).digest().readUInt16BE() * PROJECTS;
  const taken = new Set(volumes.map(({ project }) => project));
  let project = first + 1;
  while (taken.has(project)) {
    project += 1;
  }
  return project;
}

/** @throws SkeinError `bad-volume` if the file system has no project quotas */
export async function limitSize(path: string, project: number, bytes: number): Promise<void> {
  try {
    await limitDirectory(path, project, bytes);
  } catch (error) {
    throw noSizeLimits(path, errorMessage(error));
  }
}
