// The labels of the swarm that name a CDN or a balancer in front of the entry nodes.
import { type Front, NO_FRONT } from '../model/networks/domain_rules.ts';
import { readRanges } from './address_ranges.ts';

/** Addresses and ranges with commas. */
export const TRUSTED_PROXIES_LABEL = 'skein.trusted-proxies';
export const PROXY_PROTOCOL_LABEL = 'skein.proxy-protocol';

/** With a problem, nobody is trusted. */
export function readFront(labels: Readonly<Record<string, string>>): {
  readonly front: Front;
  readonly problem?: string;
} {
  const trusted = readRanges(labels[TRUSTED_PROXIES_LABEL] ?? '');
  const protocol = labels[PROXY_PROTOCOL_LABEL] || 'false';
  const refused = (problem: string) => ({ front: NO_FRONT, problem });
  if (typeof trusted === 'string') {
    return refused(`invalid --trusted-proxy: ${trusted}`);
  }
  if (protocol !== 'true' && protocol !== 'false') {
    return refused(`the label ${PROXY_PROTOCOL_LABEL} must be true or false`);
  }
  if (protocol === 'true' && trusted.length === 0) {
    return refused(
      '--proxy-protocol needs --trusted-proxy with the addresses of the balancer: give both, or --proxy-protocol=false',
    );
  }
  return { front: { trusted, speaksProxyProtocol: protocol === 'true' } };
}
