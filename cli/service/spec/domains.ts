// Reads and changes the label that holds a service's domains. Pure.
import {
  type Domain,
  DOMAIN_LABEL,
  domainName,
  formatDomain,
  readDomains,
} from '../../../shared/api/domain_label.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { CliError, UsageError } from '../../errors.ts';
import { labelsAt } from './domain_rules.ts';
import type { Json } from './scalars.ts';

/** For the value of a flag. */
export function parseDomains(text: string): readonly Domain[] {
  const { domains, problem = 'write HOST[/PATH][:PORT]' } = readDomains(text);
  if (domains.length === 0) {
    throw new UsageError(problem);
  }
  return domains;
}

function containerLabel(spec: ServiceSpec | Json): string | undefined {
  return labelsAt(spec, 'TaskTemplate.ContainerSpec.Labels')[DOMAIN_LABEL];
}

/** As for the managers, the service's own label wins over its container's. */
function labelOf(spec: ServiceSpec | Json): string {
  return labelsAt(spec, 'Labels')[DOMAIN_LABEL] ?? containerLabel(spec) ?? '';
}

export function domainsOf(spec: ServiceSpec | Json | undefined): readonly Domain[] {
  return readDomains(labelOf(spec ?? {})).domains;
}

export function addressesOfDomains(spec: ServiceSpec): readonly string[] {
  return domainsOf(spec).map((domain) => `https://${domainName(domain)}`);
}

/**
 * A domain that is added again gets its new port. The container's label stays, because a change would replace the tasks.
 * @throws CliError if the service lacks a domain that is to go
 */
export function withDomains<T extends ServiceSpec | Json>(
  spec: T,
  added: readonly Domain[],
  removed: readonly Domain[],
): T {
  if (added.length + removed.length === 0) {
    return spec;
  }
  const { domains, problem } = readDomains(labelOf(spec));
  if (problem !== undefined) {
    throw new CliError(`label ${DOMAIN_LABEL}: ${problem}`);
  }
  const kept = new Map(domains.map((domain) => [domainName(domain), domain]));
  for (const name of new Set(removed.map(domainName))) {
    if (!kept.delete(name)) {
      throw new CliError(`the service has no domain ${name}: see \`skein domain ls\``);
    }
  }
  for (const domain of added) {
    // It keeps its place, because redirects lead to the first domain.
    kept.set(domainName(domain), domain);
  }
  const twice = added.filter((domain) => kept.get(domainName(domain))?.port !== domain.port);
  const label = [...kept.values(), ...twice].map(formatDomain).join(',');
  const { [DOMAIN_LABEL]: _, ...others } = labelsAt(spec, 'Labels');
  return { ...spec, Labels: label || containerLabel(spec) ? { ...others, [DOMAIN_LABEL]: label } : others };
}
