// What a service names of the rest of its project.
import { readRules, type RulesReading } from '../../../shared/api/domain_rule_labels.ts';
import { ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import type { Service } from './project.ts';
import type { KeyPath } from './tree.ts';

export const RESOURCE_SECTIONS = ['networks', 'volumes', 'secrets', 'configs', 'models'] as const;

export interface Reference {
  readonly section: 'services' | (typeof RESOURCE_SECTIONS)[number];
  readonly name: string;
  /** Within the service. */
  readonly path: KeyPath;
}

export function referencesOf(service: Service): readonly Reference[] {
  const references: Reference[] = [];
  const add = (section: Reference['section'], name: string | undefined, ...path: KeyPath) => {
    if (name !== undefined) {
      references.push({ section, name, path });
    }
  };
  for (const [index, link] of service.links?.entries() ?? []) {
    add('services', link.split(':')[0], 'links', index);
  }
  for (const key of ['network_mode', 'ipc', 'pid', 'uts'] as const) {
    add('services', /^service:(.*)/.exec(service[key] ?? '')?.[1], key);
  }
  for (const [index, owner] of service.volumes_from?.entries() ?? []) {
    add('services', owner.startsWith('container:') ? undefined : owner.split(':')[0], 'volumes_from', index);
  }
  for (const key of ['depends_on', 'networks', 'models'] as const) {
    for (const name of Object.keys(service[key] ?? {})) {
      add(key === 'depends_on' ? 'services' : key, name, key, name);
    }
  }
  for (const [index, { type, source }] of service.volumes?.entries() ?? []) {
    add('volumes', type === 'volume' ? source : undefined, 'volumes', index, 'source');
  }
  for (const key of ['secrets', 'configs'] as const) {
    for (const [index, { source }] of service[key]?.entries() ?? []) {
      add(key, source, key, index, 'source');
    }
  }
  for (const [index, { source }] of service.build?.secrets?.entries() ?? []) {
    add('secrets', source, 'build', 'secrets', index, 'source');
  }
  for (const { kind, key, rule } of domainDataOf(service)) {
    add(`${kind}s`, key, ...labelPath(service, ruleLabel(rule)));
  }
  return references;
}

export function domainRulesOf({ deploy, labels }: Service): RulesReading {
  return readRules(deploy?.labels ?? {}, labels);
}

/** The secret of the login and the config of the page. No container gets them. */
export function domainDataOf(service: Service) {
  const { login, page } = domainRulesOf(service).rules;
  const all = [
    { kind: 'secret', rule: 'login', key: login },
    { kind: 'config', rule: 'page', key: page },
  ] as const;
  return all.filter(({ key }) => key !== '');
}

export function labelPath({ deploy }: Service, label: string): KeyPath {
  return deploy?.labels?.[label] === undefined ? ['labels', label] : ['deploy', 'labels', label];
}
