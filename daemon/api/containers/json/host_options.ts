// The parts of Docker's HostConfig that a service's spec has no fields for: privileges, namespaces and devices.
import { posix } from 'node:path';
import { bytesOf } from '../../../../shared/formats/amount_text.ts';
import { SkeinError } from '../../../../shared/errors.ts';
import type { Mount } from '../../../../shared/model/container.ts';
import { cleanTarget } from '../../../../shared/mount_target.ts';
import type { ContainerConfig } from '../../../../worker/plain_container/api.ts';
import {
  containerOfMode,
  type DeviceMapping,
  type DeviceRequest,
  type HostOptions,
} from '../../../../worker/runtime/host_options.ts';
import { MASKED_PATHS, READONLY_PATHS } from '../../../../worker/runtime/spec/config_json.ts';
import { SHM_BYTES } from '../../../../worker/runtime/spec/container_mounts.ts';
import { writeMount } from '../../swarm/json/container.ts';
import { type Fields, textOrNothing } from '../../fields.ts';
import { tmpfsOption } from './tmpfs_options.ts';

/** The last one is containerd's name for runc. */
const RUNTIMES: readonly string[] = ['runc', 'crun', 'io.containerd.runc.v2'];
/** A host has a few graphics cards. */
const GPUS_MAX = 1000;
const IPC_MODES: readonly string[] = ['none', 'private', 'shareable', 'host'];
/** Names of cgroups are names of directories. */
const CGROUP_PARENT = /^[^\s\p{Cc}]{1,255}$/u;

export const WRITABLE_CGROUPS = /^writable-cgroups(?:[=:](?:true|false))?$/;

function bad(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-container-config', message);
}

/** Undefined if the container has Docker's defaults. */
export function readHostOptions(json: Fields, host: Fields): HostOptions | undefined {
  const devices = host.objects('Devices').map(readDevice);
  const deviceRequests = host.objects('DeviceRequests').map(readDeviceRequest);
  const shmBytes = host.number('ShmSize');
  if (shmBytes < 0) {
    throw bad('SHM size can not be less than 0');
  }
  const options: HostOptions = {
    ...(host.boolean('Privileged') && { privileged: true }),
    ...(devices.length > 0 && { devices }),
    ...readLists(host),
    ...readNamespaces(host),
    ...(shmBytes > 0 && shmBytes !== SHM_BYTES && { shmBytes }),
    ...readNames(json, host),
    ...readStorage(host),
    ...(deviceRequests.length > 0 && { deviceRequests }),
    ...(json.boolean('NetworkDisabled') && { isNetworkDisabled: true }),
  };
  return Object.keys(options).length === 0 ? undefined : options;
}

function readDevice(json: Fields): DeviceMapping {
  const source = json.string('PathOnHost');
  const target = json.string('PathInContainer') || source;
  const access = json.string('CgroupPermissions') || 'rwm';
  if (!/^[rwm]{1,3}$/.test(access)) {
    throw bad(`invalid device mode: ${access}: write some of r, w and m`);
  }
  if (
    !source.startsWith('/') ||
    !target.startsWith('/') ||
    cleanTarget(target) === '/' ||
    /\0/.test(source + target)
  ) {
    throw bad(`invalid device "${source}:${target}": both paths must be absolute`);
  }
  return { source, target: cleanTarget(target), access };
}

function readDeviceRequest(json: Fields): DeviceRequest {
  const capabilities = json.anything('Capabilities') ?? [];
  const lists = Array.isArray(capabilities) ? capabilities.map(textsOf) : [undefined];
  if (lists.includes(undefined)) {
    throw bad('invalid device request: Capabilities is a list of lists of texts');
  }
  const [count, ids] = [json.number('Count'), json.strings('DeviceIDs')];
  if ((count !== 0 && ids.length > 0) || count < -1 || count > GPUS_MAX) {
    throw bad('invalid device request: cannot set both Count and DeviceIDs, and Count is at least -1');
  }
  return {
    driver: json.string('Driver'),
    count,
    ids,
    options: json.stringMap('Options'),
    capabilities: lists.filter((list) => list !== undefined),
  };
}

function textsOf(value: unknown): readonly string[] | undefined {
  return Array.isArray(value) && value.every((one) => typeof one === 'string') ? value : undefined;
}

function readStorage(host: Fields): HostOptions {
  const { size, ...others } = host.stringMap('StorageOpt');
  const [other] = Object.keys(others);
  if (other !== undefined) {
    throw bad(`Unknown option ${other} of StorageOpt: there is size alone`);
  }
  const tmpfsOptions = readTmpfsOptions(host);
  return {
    ...(size !== undefined && { rootLimit: { asked: size, bytes: readSize(size) } }),
    ...(Object.keys(tmpfsOptions).length > 0 && { tmpfsOptions }),
  };
}

function readSize(text: string): number {
  const bytes = bytesOf(text);
  if (bytes === undefined) {
    throw bad(`invalid size: '${text}'`);
  }
  return bytes;
}

/** Of `--tmpfs` and of `--mount type=tmpfs`, by target. Size and mode are fields of the mount itself. */
function readTmpfsOptions(host: Fields): Readonly<Record<string, readonly string[]>> {
  const found: [string, readonly string[]][] = [
    ...Object.entries(host.stringMap('Tmpfs')).map(([target, text]): [string, readonly string[]] => [
      target,
      text.split(',').filter((one) => !/^(?:ro$|mode=|size=.*[^%]$)/.test(one)),
    ]),
    ...host.objects('Mounts').map((mount): [string, readonly string[]] => {
      const options = mount.section('TmpfsOptions').anything('Options') ?? [];
      const lists = Array.isArray(options) ? options.map(textsOf) : [undefined];
      if (lists.some((list) => list === undefined || list.length === 0 || list.length > 2)) {
        throw bad('invalid TmpfsOptions.Options: write a list of [name] and [name, value]');
      }
      return [mount.string('Target'), lists.map((list = []) => list.join('='))];
    }),
  ];
  return Object.fromEntries(
    found
      .map(
        ([target, options]) => [target, options.map(tmpfsOption).filter((one) => one !== undefined)] as const,
      )
      .filter(([, options]) => options.length > 0),
  );
}

function readLists(host: Fields): HostOptions {
  const deviceRules = host.strings('DeviceCgroupRules');
  const selinuxLabels = host
    .strings('SecurityOpt')
    .filter((option) => /^(?:label[=:]|disable$)/.test(option));
  const cgroups = host.strings('SecurityOpt').findLast((option) => WRITABLE_CGROUPS.test(option));
  const annotations = host.stringMap('Annotations');
  if (Object.hasOwn(annotations, '')) {
    throw bad('invalid Annotations: the empty string is not permitted as an annotation key');
  }
  return {
    ...(deviceRules.length > 0 && { deviceRules }),
    ...(cgroups !== undefined && !cgroups.endsWith('false') && { hasWritableCgroups: true }),
    ...(selinuxLabels.length > 0 && { selinuxLabels }),
    ...(Object.keys(annotations).length > 0 && { annotations }),
    // An empty list means that nothing is hidden.
    ...(host.has('MaskedPaths') && { maskedPaths: absolute(host, 'MaskedPaths') }),
    ...(host.has('ReadonlyPaths') && { readonlyPaths: absolute(host, 'ReadonlyPaths') }),
  };
}

function absolute(host: Fields, name: string): readonly string[] {
  const paths = host.strings(name);
  const wrong = paths.find((path) => !path.startsWith('/') || path.includes('\0'));
  if (wrong !== undefined) {
    throw bad(`invalid path ${JSON.stringify(wrong)} in ${name}: it must be absolute`);
  }
  return paths;
}

function readNamespaces(host: Fields): HostOptions {
  const pidMode = host.string('PidMode');
  const ipcMode = host.string('IpcMode');
  const [uts, userns, cgroupns] = ['UTSMode', 'UsernsMode', 'CgroupnsMode'].map((name) => host.string(name));
  if (pidMode !== '' && pidMode !== 'host' && !containerOfMode(pidMode)) {
    throw bad(`invalid PID mode: ${pidMode}`);
  }
  if (ipcMode !== '' && !IPC_MODES.includes(ipcMode) && !containerOfMode(ipcMode)) {
    throw bad(`invalid IPC mode: ${ipcMode}`);
  }
  if (uts !== '' && uts !== 'host') {
    throw bad(`invalid UTS mode: ${uts}`);
  }
  if (userns !== '' && userns !== 'host') {
    throw bad(`invalid user namespace mode: ${userns}`);
  }
  if (cgroupns !== '' && cgroupns !== 'host' && cgroupns !== 'private') {
    throw bad(`invalid cgroup namespace mode: ${cgroupns}`);
  }
  return {
    ...(pidMode !== '' && { pidMode }),
    ...(ipcMode !== '' && ipcMode !== 'private' && { ipcMode }),
    ...(uts === 'host' && { utsMode: uts }),
    ...(userns === 'host' && { usernsMode: userns }),
    ...((cgroupns === 'host' || cgroupns === 'private') && { cgroupnsMode: cgroupns }),
  };
}

function readNames(json: Fields, host: Fields): HostOptions {
  const domainname = textOrNothing(json.string('Domainname'));
  const runtime = textOrNothing(host.string('Runtime'));
  const cgroupParent = textOrNothing(host.string('CgroupParent'));
  if (domainname !== undefined && !/^[^\s\p{Cc}]{1,64}$/u.test(domainname)) {
    throw bad(`invalid domain name ${JSON.stringify(domainname)}: it has spaces, or more than 64 characters`);
  }
  if (runtime !== undefined && !RUNTIMES.includes(runtime)) {
    throw bad(`unknown or invalid runtime name: ${runtime}`);
  }
  if (cgroupParent !== undefined && !CGROUP_PARENT.test(cgroupParent)) {
    throw bad(`invalid cgroup parent ${JSON.stringify(cgroupParent)}: write a path, as /batch`);
  }
  return {
    ...(domainname !== undefined && { domainname }),
    ...(runtime !== undefined && { runtime }),
    ...(cgroupParent !== undefined && { cgroupParent: posix.resolve('/', cgroupParent) }),
  };
}

/** Refuses what a container cannot have because it shares a namespace. */
export function refuseConflicts(
  { spec, networking, ports, publishAll, exposedPorts = [] }: ContainerConfig,
  { utsMode }: HostOptions = {},
): void {
  const conflict = (what: string) => bad(`conflicting options: ${what}`);
  if (utsMode === 'host' && spec.hostname !== undefined) {
    throw conflict('hostname and the UTS mode');
  }
  if (networking.kind !== 'container') {
    return;
  }
  if (spec.hostname !== undefined) {
    throw conflict('hostname and the network mode');
  }
  if (spec.dnsConfig !== undefined) {
    throw conflict('dns and the network mode');
  }
  if (spec.hosts.length > 0) {
    throw conflict('custom host-to-IP mapping and the network mode');
  }
  if (ports.length > 0 || publishAll) {
    throw conflict('port publishing and the container type network mode');
  }
  if (exposedPorts.length > 0) {
    throw conflict('port exposing and the container type network mode');
  }
}

/** @param ownCgroups the default of this host */
export function writeHostOptions(
  { host = {} }: ContainerConfig,
  ownCgroups: boolean,
): Record<string, unknown> {
  const { privileged = false, maskedPaths = MASKED_PATHS, readonlyPaths = READONLY_PATHS } = host;
  return {
    Privileged: privileged,
    Devices: (host.devices ?? []).map(({ source, target, access }) => ({
      PathOnHost: source,
      PathInContainer: target,
      CgroupPermissions: access,
    })),
    DeviceCgroupRules: host.deviceRules ?? [],
    PidMode: host.pidMode ?? '',
    IpcMode: host.ipcMode ?? 'private',
    UTSMode: host.utsMode ?? '',
    UsernsMode: host.usernsMode ?? '',
    CgroupnsMode: host.cgroupnsMode ?? (ownCgroups ? 'private' : 'host'),
    Cgroup: '',
    CgroupParent: host.cgroupParent ?? '',
    ShmSize: host.shmBytes ?? SHM_BYTES,
    MaskedPaths: privileged ? null : maskedPaths,
    ReadonlyPaths: privileged ? null : readonlyPaths,
    ...(host.annotations !== undefined && { Annotations: host.annotations }),
    ...(host.rootLimit !== undefined && { StorageOpt: { size: host.rootLimit.asked } }),
    DeviceRequests: (host.deviceRequests ?? []).map(({ driver, count, ids, capabilities, options }) => ({
      Driver: driver,
      Count: count,
      DeviceIDs: ids,
      Capabilities: capabilities,
      Options: options,
    })),
  };
}

export function writeMountWithOptions(mount: Mount, { host }: ContainerConfig): Record<string, unknown> {
  const options = mount.type === 'tmpfs' ? host?.tmpfsOptions?.[mount.target] : undefined;
  const json = writeMount(mount);
  const own = json['TmpfsOptions'];
  return options === undefined
    ? json
    : {
        ...json,
        TmpfsOptions: {
          ...(typeof own === 'object' && own),
          Options: options.map((option) => option.split('=', 2)),
        },
      };
}
