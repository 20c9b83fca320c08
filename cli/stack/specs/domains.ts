// Finds the domains of a service and their rules in its file. They become labels of the service, so that a change replaces
// no task. Pure.
import { DOMAIN_LABEL, readDomains } from '../../../shared/api/domain_label.ts';
import { loginWarnings, readPage, readUsers } from '../../../shared/api/domain_rule_data.ts';
import { meantLabel, ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import { domainDataOf, domainRulesOf, labelPath } from '../compose/references.ts';
import type { Labels } from '../model.ts';
import type { Subject } from './subject.ts';

export function isDomainLabel(key: string): boolean {
  return meantLabel(key) !== undefined;
}

export function domainLabels(subject: Subject): Labels {
  const { service, refuse } = subject;
  const own = service.deploy?.labels ?? {};
  const written = Object.entries({ ...service.labels, ...own }).filter(([key]) => isDomainLabel(key));
  for (const [key, value] of written) {
    if ((service.labels?.[key] ?? value) !== value) {
      const advice = key === DOMAIN_LABEL ? 'keep one, with commas' : 'keep one';
      refuse(['labels', key], `it differs from the one under deploy.labels: ${advice}`);
    }
  }
  const labels = Object.fromEntries(written);
  const { problem } = readDomains(labels[DOMAIN_LABEL] ?? '');
  if (problem !== undefined) {
    refuse(labelPath(service, DOMAIN_LABEL), problem);
  }
  for (const { label, text } of domainRulesOf(service).problems) {
    refuse(labelPath(service, label), text);
  }
  return { ...labels, ...dataLabels(subject) };
}

/** The file has the keys of the secret and of the config. The cluster knows each by a name that tells its content. */
function dataLabels({ service, sources: { declared }, refuse, warn }: Subject): Labels {
  const entries = domainDataOf(service).map(({ kind, key, rule }) => {
    const name = declared.names.get(`${kind} ${key}`) ?? key;
    const payload = declared.payloads.find((one) => one.kind === kind && one.name === name);
    const read = kind === 'secret' ? readUsers : readPage;
    const problem = payload?.templating
      ? 'it is empty, or a template'
      : payload && read(payload.data).problem;
    if (problem !== undefined) {
      refuse(labelPath(service, ruleLabel(rule)), `${kind} ${key} cannot serve as a ${rule}: ${problem}`);
    }
    for (const warning of kind === 'secret' && payload ? loginWarnings(key, payload.data) : []) {
      warn(labelPath(service, ruleLabel(rule)), warning);
    }
    return [ruleLabel(rule), name];
  });
  return Object.fromEntries(entries);
}
