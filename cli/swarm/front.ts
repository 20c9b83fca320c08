// The flags that name a CDN or a balancer in front of the entry nodes, and the labels of the swarm that they make.
import { PROXY_PROTOCOL_LABEL, readFront, TRUSTED_PROXIES_LABEL } from '../../shared/api/front_labels.ts';
import type { ClusterSpec } from '../client/types.ts';
import { UsageError } from '../errors.ts';
import { list, toggle, type Values } from '../flags/flag.ts';

export const FRONT_FLAGS = {
  'proxy-protocol': toggle('The trusted proxies begin each connection with the PROXY protocol'),
  'trusted-proxy': list(
    'Let these addresses name the client and the scheme of a request ("": none)',
    undefined,
    'cidr',
  ),
};

/** The given proxies replace the present ones. @throws UsageError */
export function withFront(
  spec: ClusterSpec,
  flags: Values<typeof FRONT_FLAGS>,
  changed: (name: keyof typeof FRONT_FLAGS) => boolean,
): ClusterSpec {
  if (!changed('trusted-proxy') && !changed('proxy-protocol')) {
    return spec;
  }
  const {
    [TRUSTED_PROXIES_LABEL]: before = '',
    [PROXY_PROTOCOL_LABEL]: spoke,
    ...others
  } = spec.Labels ?? {};
  const trusted = changed('trusted-proxy') ? flags['trusted-proxy'].filter(Boolean).join(',') : before;
  const speaks = changed('proxy-protocol') ? flags['proxy-protocol'] : spoke === 'true' && trusted !== '';
  const Labels = {
    ...others,
    ...(trusted !== '' && { [TRUSTED_PROXIES_LABEL]: trusted }),
    ...(speaks && { [PROXY_PROTOCOL_LABEL]: 'true' }),
  };
  const { problem } = readFront(Labels);
  if (problem !== undefined) {
    throw new UsageError(problem);
  }
  return { ...spec, Labels };
}

/** For `info`. */
export function frontLines(labels: Readonly<Record<string, string>>): readonly string[] {
  const { trusted, speaksProxyProtocol } = readFront(labels).front;
  return [
    ...trusted.map((range) => `   Trusted Proxy: ${range}`),
    ...(speaksProxyProtocol ? ['   PROXY Protocol: true'] : []),
  ];
}
