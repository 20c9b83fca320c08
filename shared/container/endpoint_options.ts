// Docker's driver options of an endpoint: the name and the kernel settings of a container's interface on one network. Pure.
import { INTERFACE_NAME_OPTION } from '../api/compose_keys.ts';

const SYSCTLS = 'com.docker.network.endpoint.sysctls';
/** The kernel takes 15 bytes, and keeps three names for itself. */
const INTERFACE_NAME = /^(?!(?:lo|all|default)$)\w[\w.-]{0,14}$/;
/** The docker command sends the placeholder in lower case. */
const SYSCTL = /^net\.(ipv4|ipv6|mpls)\.(conf|neigh)\.(?:IFNAME|ifname)\.(\w{1,64})=([\w:-]{1,64})$/;
/** An interface has about this many settings. */
const MAX_SYSCTLS = 128;

export type EndpointOptions = Readonly<Record<string, string>>;

/** Undefined when the options name none. A malformed option, which a release before 1.0.0 may have stored, counts as absent. */
export function interfaceNameOf({
  [INTERFACE_NAME_OPTION]: name = '',
}: EndpointOptions = {}): string | undefined {
  return INTERFACE_NAME.test(name) ? name : undefined;
}

/** By their paths below /proc/sys. */
export function interfaceSysctls(name: string, options: EndpointOptions = {}): Record<string, string> {
  return Object.fromEntries(
    settingsOf(options[SYSCTLS] ?? '').flatMap((setting) => {
      const [, family, group, key, value] = SYSCTL.exec(setting) ?? [];
      return value === undefined ? [] : [[`net/${family}/${group}/${name}/${key}`, value]];
    }),
  );
}

export function disablesIpv6(options: EndpointOptions | undefined): boolean {
  return interfaceSysctls('own', options)['net/ipv6/conf/own/disable_ipv6'] === '1';
}

function settingsOf(text: string): readonly string[] {
  return text.split(',', MAX_SYSCTLS + 1).map((setting) => setting.trim());
}

/** @param networks all of one container */
export function endpointProblems(
  networks: readonly { readonly target: string; readonly driverOptions?: EndpointOptions }[],
): readonly string[] {
  const names = networks.flatMap(({ driverOptions }) => interfaceNameOf(driverOptions) ?? []);
  return [
    ...networks.flatMap(({ target, driverOptions = {} }) =>
      Object.entries(driverOptions).flatMap(([key, value]) => optionProblem(target, key, value) ?? []),
    ),
    ...(new Set(names).size < names.length
      ? [`two networks have the same ${INTERFACE_NAME_OPTION}: give each its own`]
      : []),
  ];
}

/** As in Docker, an unknown option has no effect. */
export function endpointWarnings(
  networks: readonly { readonly driverOptions?: EndpointOptions }[],
): readonly string[] {
  return networks
    .flatMap(({ driverOptions = {} }) => Object.keys(driverOptions))
    .filter((key) => key !== INTERFACE_NAME_OPTION && key !== SYSCTLS)
    .map(
      (key) =>
        `unknown driver option ${key} of an endpoint is ignored: known are ${INTERFACE_NAME_OPTION} and ${SYSCTLS}`,
    );
}

function optionProblem(network: string, key: string, value: string): string | undefined {
  if (network === 'host' || network === 'none') {
    return `network ${network} makes no interface: leave out the driver option ${key}`;
  }
  switch (key) {
    case INTERFACE_NAME_OPTION:
      return INTERFACE_NAME.test(value)
        ? undefined
        : `invalid ${key}: write up to 15 letters, digits, dots or dashes, but not lo, all or default`;
    case SYSCTLS: {
      const settings = settingsOf(value);
      return settings.length <= MAX_SYSCTLS && settings.every((setting) => SYSCTL.test(setting))
        ? undefined
        : `invalid ${key}: write up to ${MAX_SYSCTLS} settings like net.ipv4.conf.IFNAME.log_martians=1, with commas`;
    }
    default:
      return undefined;
  }
}
