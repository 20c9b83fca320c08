// Checks what only the merged files can tell: that names lead somewhere, that keys agree, and that services can start in order.
import { suggestion } from './errors.ts';
import { emptyHint } from './forms/values.ts';
import type { Project, Service } from './project.ts';
import { referencesOf } from './references.ts';
import { entriesOf, find, nearest, refuse, type Tree } from './tree.ts';

/** Keys of a service that say the same as a key under `deploy`. */
const TWINS = {
  scale: 'replicas',
  cpus: 'resources.limits.cpus',
  mem_limit: 'resources.limits.memory',
  mem_reservation: 'resources.reservations.memory',
  pids_limit: 'resources.limits.pids',
};

export function checkProject(project: Project, tree: Tree): void {
  for (const [name, service] of Object.entries(project.services)) {
    const written = nearest(tree, ['services', name]);
    checkService(service, written);
    checkReferences(service, written, project, tree);
  }
  checkResources(tree);
  checkStartOrder(project, tree);
}

function checkService(service: Service, tree: Tree): void {
  if (!service.image && !service.build && !service.provider) {
    refuse(tree, `needs "image" or "build"${emptyHint(nearest(tree, ['image']))}`);
  }
  if (service.build?.dockerfile && service.build.dockerfile_inline) {
    refuse(
      nearest(tree, ['build', 'dockerfile']),
      'cannot be used with "dockerfile_inline". Keep one of them',
    );
  }
  if (service.network_mode && service.networks) {
    refuse(nearest(tree, ['network_mode']), 'cannot be used with "networks". Keep one of them');
  }
  if (service.platform && service.build?.platforms?.includes(service.platform) === false) {
    refuse(nearest(tree, ['platform']), 'must be one of "build.platforms"');
  }
  for (const [key, twin] of Object.entries(TWINS)) {
    const [one, other] = [find(tree, key), find(tree, 'deploy', ...twin.split('.'))];
    if (one && other && key in service && one.value !== other.value) {
      refuse(one, `differs from "deploy.${twin}". Keep one of them`);
    }
  }
  const targets = new Set(service.volumes?.map(({ target }) => target));
  const twice = service.tmpfs?.findIndex((line) => targets.has(line.split(':')[0] ?? '')) ?? -1;
  if (twice >= 0) {
    refuse(nearest(tree, ['tmpfs', twice]), '"volumes" mounts the same path. Keep one of them');
  }
}

function checkReferences(service: Service, written: Tree, project: Project, tree: Tree): void {
  for (const { section, name, path } of referencesOf(service)) {
    if (Object.hasOwn(project[section] ?? {}, name)) {
      continue;
    }
    const at = nearest(written, path);
    const shown = `"${at.origin.written ?? name}"`;
    if (find(tree, section, name) === undefined) {
      const isPath = section === 'volumes' && /[./]/.test(name);
      const hint = isPath ? '. Begin a path with ./' : suggestion(name, Object.keys(project[section] ?? {}));
      refuse(at, `${shown} is not defined under the top-level "${section}:"${hint}`);
    }
    if (service.depends_on?.[name]?.required !== false) {
      refuse(at, `no profile of ${shown} is active. Choose one with --profile`);
    }
  }
}

function checkResources(tree: Tree): void {
  const isExternal = (resource: Tree) => find(resource, 'external')?.value === true;
  for (const [, volume] of entriesOf(find(tree, 'volumes'))) {
    const setting = find(volume, 'driver') ?? find(volume, 'driver_opts') ?? find(volume, 'labels');
    if (setting && isExternal(volume)) {
      refuse(setting, 'cannot be used with "external". Keep one of them');
    }
  }
  const sources = { secrets: ['file', 'environment'], configs: ['file', 'environment', 'content'] };
  for (const [section, keys] of Object.entries(sources)) {
    for (const [, resource] of entriesOf(find(tree, section))) {
      const { length } = keys.filter((key) => find(resource, key));
      if (length > 1 || (length === 0 && !isExternal(resource) && !find(resource, 'driver'))) {
        refuse(resource, `needs exactly one of ${keys.join(', ')} and external`);
      }
    }
  }
}

/** Walks without recursion, because a chain may be as long as the project. */
function checkStartOrder({ services }: Project, tree: Tree): void {
  const unvisited = new Map(
    Object.entries(services).map(([name, service]) => [name, Object.keys(service.depends_on ?? {})]),
  );
  for (const start of unvisited.keys()) {
    const way = [start];
    const onWay = new Set(way);
    for (let name = way.at(-1); name !== undefined; name = way.at(-1)) {
      const next = unvisited.get(name)?.pop();
      if (next === undefined) {
        way.pop();
        onWay.delete(name);
      } else if (onWay.has(next)) {
        const circle = [...way.slice(way.indexOf(next)), next].join(' -> ');
        refuse(
          nearest(tree, ['services', name, 'depends_on', next]),
          `services depend on each other in a circle: ${circle}`,
        );
      } else {
        way.push(next);
        onWay.add(next);
      }
    }
  }
}
