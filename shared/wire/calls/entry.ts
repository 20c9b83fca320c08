// Codec of what entry nodes get from the leader.
import { memo } from '../../memo.ts';
import { type DomainRules, needsRules } from '../../model/networks/domain_rules.ts';
import type { EntryItem, RoutedService } from '../../model/networks/entry.ts';
import { nonEmpty, required } from '../fields.ts';
import { messages } from '../messages.ts';

const codec = messages.message('EntryItem');

type WireService = NonNullable<ReturnType<typeof codec.decode>['service']>;

const NO_SERVICE = {
  name: '',
  stack: '',
  groups: [],
  lentGroups: [],
  rules: undefined,
  networkIds: [],
  leaving: [],
};

/** Encodes an item once, although many nodes get it. */
export const entryItemToBytes = memo((item: EntryItem) =>
  codec.encode({
    id: item.id,
    service: item.kind === 'service' ? serviceToWire(item) : undefined,
    ...(item.kind === 'front' && { service: NO_SERVICE }),
    front: item.kind === 'front' ? item.front : undefined,
    certificate: item.kind === 'certificate' ? item : undefined,
    account:
      item.kind === 'account'
        ? { thumbprint: item.thumbprint, open: item.tokens && { tokens: item.tokens } }
        : undefined,
  }),
);

export function entryItemFromBytes(bytes: Uint8Array): EntryItem {
  const wire = codec.decode(bytes);
  const id = nonEmpty(wire.id, 'EntryItem.id');
  if (wire.certificate) {
    return { kind: 'certificate', id, host: wire.certificate.host, pem: wire.certificate.pem };
  }
  if (wire.account) {
    const { thumbprint, open } = wire.account;
    return { kind: 'account', id, thumbprint, ...(open && { tokens: open.tokens }) };
  }
  if (wire.front) {
    const { trusted, speaksProxyProtocol } = wire.front;
    return { kind: 'front', id, front: { trusted, speaksProxyProtocol } };
  }
  return serviceFromWire(id, required(wire.service, 'EntryItem.variant'));
}

function serviceToWire({
  name,
  stack = '',
  isLent,
  groups,
  rules,
  redirects = [],
  networkIds,
  leaving,
}: RoutedService) {
  const isGuarded = rules !== undefined && needsRules(rules);
  const all = [
    ...groups.map(({ names, port, replicas }) => ({
      names,
      port,
      replicas: isGuarded ? [] : replicas,
      guardedReplicas: isGuarded ? replicas : [],
      redirectTo: '',
    })),
    ...[...new Set(redirects.map(({ to }) => to))].map((redirectTo) => ({
      names: redirects.filter(({ to }) => to === redirectTo).map(({ host }) => ({ host, path: '' })),
      port: 0,
      replicas: [],
      guardedReplicas: [],
      redirectTo,
    })),
  ];
  return {
    name,
    stack,
    groups: isLent ? [] : all,
    lentGroups: isLent ? all : [],
    rules: rules && {
      ...rules,
      logins: rules.logins && { values: rules.logins },
      allowed: rules.allowed && { values: rules.allowed },
    },
    networkIds,
    leaving,
  };
}

function serviceFromWire(id: string, wire: WireService): RoutedService {
  const { name, stack, rules, networkIds, leaving } = wire;
  const groups = [...wire.groups, ...wire.lentGroups];
  const redirects = groups
    .filter(({ redirectTo }) => redirectTo !== '')
    .flatMap(({ names, redirectTo }) => names.map(({ host }) => ({ host, to: redirectTo })));
  return {
    kind: 'service',
    id,
    name,
    ...(stack !== '' && { stack }),
    ...(wire.lentGroups.length > 0 && { isLent: true }),
    groups: groups
      .filter(({ redirectTo }) => redirectTo === '')
      .map((group) => ({
        names: group.names.map(({ host, path }) => ({ host, path })),
        port: group.port,
        replicas: [...group.replicas, ...group.guardedReplicas].map(({ taskId, address, port }) => ({
          taskId,
          address,
          port,
        })),
      })),
    ...(rules && { rules: rulesFromWire(rules) }),
    ...(redirects.length > 0 && { redirects }),
    networkIds,
    leaving: leaving.map(({ taskId, waitMs }) => ({ taskId, waitMs })),
  };
}

function rulesFromWire(wire: NonNullable<WireService['rules']>): DomainRules {
  return {
    ...(wire.logins && { logins: wire.logins.values }),
    ...(wire.allowed && { allowed: wire.allowed.values }),
    stripsPrefix: wire.stripsPrefix,
    headers: wire.headers.map(({ name, value }) => ({ name, value })),
    isSticky: wire.isSticky,
    servesHttp: wire.servesHttp,
    protocol: wire.protocol === 'grpc' || wire.protocol === 'https' ? wire.protocol : 'http',
    page: wire.page,
    isLogged: wire.isLogged,
  };
}
