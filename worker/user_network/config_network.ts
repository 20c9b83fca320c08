// Networks that hold settings for others (`--config-only`, `--config-from`). Pure.
import type { NetworkSpec } from '../../shared/model/networks/network.ts';
import type { UserNetwork } from './api.ts';
import { badNetwork } from './errors.ts';
import { unservedOption } from './options.ts';

/** The driver that Docker shows for a configuration. */
export const CONFIG_DRIVER = 'null';

/** The spec with the settings of the configuration. @throws SkeinError `bad-network` */
export function withConfiguration(
  spec: NetworkSpec,
  name: string,
  source: UserNetwork | undefined,
): NetworkSpec {
  if (source?.configOnly !== true) {
    throw badNetwork(`configuration network "${name}" not found: make it on this node with --config-only`);
  }
  refuseOwnSettings(spec);
  const { ipam, ipv6, driverOptions, labels } = source.spec;
  return { ...spec, ipam, ipv6, driverOptions, labels: { ...labels, ...spec.labels } };
}

/** For a network that takes its settings from a configuration. @throws SkeinError `bad-network` */
export function refuseOwnSettings(spec: NetworkSpec): void {
  if (spec.ipv6 || spec.ipam.configs.length > 0 || Object.keys(spec.driverOptions).length > 0) {
    throw badNetwork(
      'user specified configurations are not supported if the network depends on a configuration network',
    );
  }
}

/** The settings that a network of the swarm has on this node. @throws SkeinError `bad-network` */
export function instanceSpec(spec: NetworkSpec, own: readonly UserNetwork[]): NetworkSpec {
  const { configFrom } = spec;
  const source = own.find((one) => one.spec.name === configFrom);
  const whole = configFrom === undefined ? spec : withConfiguration(spec, configFrom, source);
  const option = unservedOption(whole);
  if (option !== undefined) {
    throw badNetwork(
      `network ${spec.name} cannot have the option ${option}: take it out of the configuration`,
    );
  }
  return whole;
}
