// What a network, and a service's place in one, reach outside the stack. Pure.
import { STACK_LABEL } from '../../model/dependency.ts';
import type { NetworkAttachmentConfig } from '../../model/networks/endpoint.ts';
import type { IpamConfig, IpamOptions, NetworkSpec } from '../../model/networks/network.ts';
import {
  byFields,
  byLabels,
  each,
  harmless,
  judgedAbove,
  namesOwnStack,
  objectReach,
  type Reach,
  type Scope,
} from './reach.ts';

const OVERLAY = 'overlay';
const HARMLESS_OPTIONS = ['encrypted', 'com.docker.network.driver.mtu'];

export const attachmentReach = byFields<NetworkAttachmentConfig>({
  target: targetReach,
  // The manager compares them with the names of other stacks in that network.
  aliases: harmless,
  // They name the container's own interface, and set its sysctls.
  driverOptions: harmless,
});

function targetReach(target: string, scope: Scope): readonly Reach[] {
  if (target === 'none') {
    return [];
  }
  if (target === 'host' || target === 'bridge') {
    return [{ text: `uses the network ${target}`, kind: 'network', value: target }];
  }
  const found = scope.surroundings.network(target);
  const outside = objectReach('network', target, found, scope);
  // An admin may have made it for the stack.
  return found === undefined || outside.length > 0 ? outside : driverReach(found.driver);
}

function driverReach(driver: string): readonly Reach[] {
  return driver === OVERLAY
    ? []
    : [{ text: `uses the network driver ${driver}`, kind: 'network-driver', value: driver }];
}

function optionsReach(options: Readonly<Record<string, string>>): readonly Reach[] {
  return Object.keys(options)
    .filter((key) => !HARMLESS_OPTIONS.includes(key))
    .map((value) => ({ text: `has the option ${value}`, kind: 'network-option', value }));
}

export const networkReach = byFields<NetworkSpec>({
  name: judgedAbove,
  labels: byLabels({ [STACK_LABEL]: namesOwnStack }),
  driver: driverReach,
  driverOptions: optionsReach,
  ipv6: harmless,
  internal: harmless,
  attachable: harmless,
  ingress: (isIngress) => (isIngress ? [{ text: 'is the ingress network' }] : []),
  ipam: byFields<IpamOptions>({
    // The manager takes only the default one.
    driver: harmless,
    options: optionsReach,
    configs: each(
      byFields<IpamConfig>({
        // The manager compares it with the networks of the hosts.
        subnet: harmless,
        range: harmless,
        gateway: harmless,
        auxAddresses: harmless,
      }),
    ),
  }),
  configFrom: (value) => [{ text: `takes its settings from the network ${value}`, kind: 'network', value }],
});
