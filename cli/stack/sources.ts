// Reads from this machine what a project's specs need, apart from images.
import { resolve } from 'node:path';
import { messageOf } from '../errors.ts';
import { ComposeError } from './compose/errors.ts';
import type { LoadedProject } from './compose/load.ts';
import { readDeclared, readSmallFile } from './files/payloads.ts';
import { readBinds } from './files/read_binds.ts';
import { MAX_CONFIG_BYTES } from './files/survey.ts';
import type { ClusterState } from './model.ts';
import { seccompFile } from './specs/container.ts';
import type { Sources } from './specs/subject.ts';

/** @param ownNode the node that this machine is, if any */
export function readSources(
  loaded: LoadedProject,
  cluster: ClusterState,
  ownNode: string | undefined,
): Omit<Sources, 'images' | 'constraints'> {
  return {
    loaded,
    declared: readDeclared(loaded, cluster),
    files: readBinds(loaded, cluster, ownNode),
    profiles: readProfiles(loaded),
    stored: new Map(cluster.services.map(({ Spec }) => [Spec.Name, Spec])),
    volumes: new Set(cluster.copies.map(({ Name }) => Name)),
  };
}

function readProfiles({ project, directory, locate }: LoadedProject): Sources['profiles'] {
  const profiles = new Map<string, Buffer>();
  for (const [key, { security_opt = [] }] of Object.entries(project.services)) {
    for (const file of security_opt.flatMap((option) => seccompFile(option) ?? [])) {
      try {
        profiles.set(file, readSmallFile(resolve(directory, file), MAX_CONFIG_BYTES));
      } catch (error) {
        throw new ComposeError(
          locate(['services', key, 'security_opt']),
          `cannot read ${file}: ${messageOf(error)}`,
        );
      }
    }
  }
  return profiles;
}
