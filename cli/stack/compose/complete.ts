// Makes the project of the merged tree: it selects services by profile, reads their env files, and adds what is implied.
import { CERTIFICATE_LABEL } from '../../../shared/api/https_labels.ts';
import { checkProject } from './check.ts';
import { wantedFile } from './combine.ts';
import type { Files } from './files.ts';
import { FILE } from './forms/file.ts';
import type { Named, Project, Resource, Service } from './project.ts';
import { referencesOf, RESOURCE_SECTIONS } from './references.ts';
import { readEnvFile, readRawEnvFile } from './text/env_file.ts';
import { find, itemsOf, nearest, textAt, type Tree } from './tree.ts';

export function completeProject(
  tree: Tree,
  files: Files,
  name: string,
  profiles: readonly string[],
): Project {
  // The forms make what project.ts describes, but for the names that are added here.
  const written = FILE.finish(tree) as unknown as Project;
  const isActive = (profile: string) => profiles.includes(profile) || profiles.includes('*');
  const services = Object.entries(written.services)
    .filter(([, service]) => service.profiles?.some(isActive) ?? true)
    .map(([key, service]) => [key, withImplied(withFiles(service, nearest(tree, ['services', key]), files))]);
  const project: Project = {
    ...written,
    name,
    services: Object.fromEntries(services),
    networks: named(name, { default: { name: '', ipam: {} }, ...written.networks }),
    volumes: named(name, written.volumes),
    secrets: named(name, written.secrets),
    configs: named(name, written.configs),
  };
  checkProject(project, tree);
  return project;
}

function named<T extends Resource>(project: string, resources: Named<T> = {}): Named<T> {
  return Object.fromEntries(
    Object.entries(resources).map(([key, resource]) => [
      key,
      { ...resource, name: resource.name || (resource.external ? key : `${project}_${key}`) },
    ]),
  );
}

function withFiles(service: Service, tree: Tree, files: Files): Service {
  const environment = new Map<string, string>();
  for (const item of itemsOf(find(tree, 'env_file'))) {
    const { variables, tally } = item.origin.scope;
    const file = wantedFile(nearest(item, ['path']));
    if (find(item, 'required')?.value !== false || files.has(file.path)) {
      const read = textAt(item, 'format') === 'raw' ? readRawEnvFile : readEnvFile;
      read(
        files.text(file),
        environment,
        (name) => variables(name) ?? textAt(tree, 'environment', name),
        tally,
      );
    }
  }
  const labels = new Map<string, string>();
  for (const item of itemsOf(find(tree, 'label_file'))) {
    readEnvFile(files.text(wantedFile(item)), labels, () => undefined, item.origin.scope.tally);
  }
  return {
    ...service,
    ...(environment.size > 0 && {
      environment: { ...Object.fromEntries(environment), ...service.environment },
    }),
    ...(labels.size > 0 && { labels: { ...Object.fromEntries(labels), ...service.labels } }),
  };
}

function withImplied(service: Service): Service {
  const { deploy, scale } = service;
  const dependencies = new Map(Object.entries(service.depends_on ?? {}));
  for (const { section, name, path } of referencesOf(service)) {
    if (section === 'services' && !dependencies.has(name)) {
      const restart = path[0] !== 'volumes_from';
      dependencies.set(name, { condition: 'service_started', required: true, ...(restart && { restart }) });
    }
  }
  return {
    ...service,
    ...(dependencies.size > 0 && { depends_on: Object.fromEntries(dependencies) }),
    ...(deploy !== undefined && scale !== undefined && { deploy: { ...deploy, replicas: scale } }),
  };
}

/** Without the networks, volumes, secrets, configs and models that no service uses. The proxies use certificates. */
export function withoutUnused(project: Project): Project {
  const references = Object.values(project.services).flatMap(referencesOf);
  const used = new Set(references.map(({ section, name }) => `${section} ${name}`));
  for (const [name, { labels = {} }] of Object.entries(project.secrets ?? {})) {
    if (CERTIFICATE_LABEL in labels) {
      used.add(`secrets ${name}`);
    }
  }
  const result = { ...project };
  for (const section of RESOURCE_SECTIONS) {
    const entries = Object.entries(project[section] ?? {}).filter(([name]) => used.has(`${section} ${name}`));
    if (entries.length === 0) {
      delete result[section];
    } else {
      result[section] = Object.fromEntries(entries);
    }
  }
  return result;
}
