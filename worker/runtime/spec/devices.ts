// Which devices the cgroup of a container lets it use. Pure.
import { badSpec } from '../errors.ts';
import type { FoundDevices } from '../host/device_nodes.ts';
import type { HostOptions } from '../host_options.ts';
import type { OciDeviceRule } from './oci_spec.ts';

/** Docker's default devices: null, zero, full, random, urandom, tty, console, ptmx and pts. mknod works for all devices. */
const DEFAULT_RULES: readonly OciDeviceRule[] = [
  { allow: false, access: 'rwm' },
  { allow: true, type: 'c', access: 'm' },
  { allow: true, type: 'b', access: 'm' },
  { allow: true, type: 'c', major: 1, minor: 3, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 5, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 7, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 8, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 9, access: 'rwm' },
  { allow: true, type: 'c', major: 5, minor: 0, access: 'rwm' },
  { allow: true, type: 'c', major: 5, minor: 1, access: 'rwm' },
  { allow: true, type: 'c', major: 5, minor: 2, access: 'rwm' },
  { allow: true, type: 'c', major: 136, access: 'rwm' },
];

const RULE = /^([acb]) (\d{1,9}|\*):(\d{1,9}|\*) ([rwm]{1,3})$/;

/** @throws SkeinError `bad-container-spec` */
export function deviceRules(
  { privileged = false, deviceRules: asked = [] }: HostOptions,
  { allowed }: Pick<FoundDevices, 'allowed'>,
): readonly OciDeviceRule[] {
  const own = asked.map(readRule);
  if (privileged) {
    return [{ allow: true, access: 'rwm' }];
  }
  const ofDevices = allowed.map(({ type, major, minor, access }) => ({
    allow: true,
    type,
    major,
    minor,
    access,
  }));
  return [...DEFAULT_RULES, ...ofDevices, ...own];
}

function readRule(text: string): OciDeviceRule {
  const [, type, major, minor, access] = RULE.exec(text) ?? [];
  if (type === undefined || major === undefined || minor === undefined || access === undefined) {
    throw badSpec(
      `invalid device cgroup rule format: '${text}': write TYPE MAJOR:MINOR ACCESS, as "c 13:* rwm"`,
    );
  }
  return {
    allow: true,
    type,
    access,
    ...(major !== '*' && { major: Number(major) }),
    ...(minor !== '*' && { minor: Number(minor) }),
  };
}
