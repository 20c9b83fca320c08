// Decides whether a new network belongs to the swarm or to this node, and what the managers get to store. Pure.
import type { NetworkSpec } from '../../../../shared/model/networks/network.ts';
import { BINDING_OPTION } from '../../../../worker/network/api.ts';
import type { ConfigUse } from '../../../../worker/user_network/api.ts';
import { refuseOwnSettings } from '../../../../worker/user_network/config_network.ts';
import { badNetwork } from '../../../../worker/user_network/errors.ts';
import { directLinkOf } from '../../../../worker/user_network/options.ts';
import { notImplemented } from '../../errors.ts';
import { refuseUnservedNetwork } from './user_network.ts';

const STACK_LABEL = 'com.docker.stack.namespace';

/** `docker stack deploy` sends no scope. Its networks are for services, whatever their driver. */
export function isForSwarm({ driver, labels }: NetworkSpec, scope: string, isManager: boolean): boolean {
  return driver === 'overlay' || scope === 'swarm' || (scope === '' && isManager && STACK_LABEL in labels);
}

/** Refuses now what every node would refuse later. @throws SkeinError `bad-network`, `not-implemented` */
export function swarmSpec(spec: NetworkSpec, { configOnly, configFrom }: ConfigUse): NetworkSpec {
  if (configOnly === true) {
    throw badNetwork(
      'a config-only network belongs to one node: leave the scope out, and create it on each node',
    );
  }
  if (configFrom !== undefined) {
    refuseOwnSettings(spec);
  }
  const whole = configFrom === undefined ? spec : { ...spec, configFrom };
  if (spec.driver !== 'overlay') {
    refuseUnservedNetwork(whole);
    refuseForSwarm(whole);
  }
  return whole;
}

export function swarmWarning(spec: NetworkSpec): string {
  return directLinkOf(spec) !== undefined && spec.configFrom === undefined
    ? 'all nodes give out the same addresses: for tasks on several nodes, give each node its own --ip-range by --config-from'
    : '';
}

/** A node of an earlier release would ignore these, and so be more open than asked. */
function refuseForSwarm({ driverOptions }: NetworkSpec): void {
  if ((driverOptions[BINDING_OPTION] || '0.0.0.0') !== '0.0.0.0') {
    throw notImplemented(
      `network option ${BINDING_OPTION} with the scope swarm: give it to each node by --config-from`,
    );
  }
  if (/^(?:F|f$)/.test(driverOptions['com.docker.network.bridge.enable_icc'] ?? '')) {
    throw badNetwork('with the scope swarm, write enable_icc=false in small letters');
  }
}
