// Finds the domains of a service in its file. They become a label of the service, so that a change replaces no task. Pure.
import { DOMAIN_LABEL, readDomains } from '../../../shared/api/domain_label.ts';
import type { Subject } from './subject.ts';

export function domainLabel({ service, refuse }: Subject): string | undefined {
  const [own, ofContainer] = [service.deploy?.labels?.[DOMAIN_LABEL], service.labels?.[DOMAIN_LABEL]];
  if (own !== undefined && ofContainer !== undefined && own !== ofContainer) {
    refuse(['labels', DOMAIN_LABEL], 'it differs from the one under deploy.labels: keep one, with commas');
  }
  const label = own ?? ofContainer;
  const { problem } = readDomains(label ?? '');
  if (problem !== undefined) {
    refuse([...(own === undefined ? [] : ['deploy']), 'labels', DOMAIN_LABEL], problem);
  }
  return label;
}
