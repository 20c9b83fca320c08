// The fields of a container that skein stores by their meaning, or that mean nothing at run time. Clients compare `inspect`
// with what they sent, so the record also keeps these in the client's spelling.
import type { AsSent, ContainerConfig } from '../../../../worker/plain_container/api.ts';
import { compact, type Fields, listOrNothing, textOrNothing, trueOrNothing } from '../../fields.ts';
import { readMount } from '../../swarm/json/container.ts';
import { isImageMount, readImageMount, writeImageMount } from './container_mounts.ts';
import { writeMountWithOptions } from './host_options.ts';

/**
 * Each value is read by its type, because Go's clients fail at an answer with a wrong one.
 * @param config what was read of the same request
 */
export function readAsSent(json: Fields, config: ContainerConfig): AsSent {
  const host = json.section('HostConfig');
  return {
    config: compact({
      ArgsEscaped: trueOrNothing(json.boolean('ArgsEscaped')),
      MacAddress: textOrNothing(json.string('MacAddress')),
      OnBuild: listOrNothing(json.strings('OnBuild')),
    }),
    volumes: json.section('Volumes').names(),
    host: compact({
      CgroupParent: textOrNothing(host.string('CgroupParent')),
      Devices: listOrNothing(host.objects('Devices').map(device)),
      ExtraHosts: listOrNothing(host.strings('ExtraHosts')),
      Isolation: textOrNothing(host.string('Isolation')),
      Mounts: listOrNothing(host.objects('Mounts').map((one) => mount(one, config))),
      PortBindings: config.ports.length === 0 ? undefined : portBindings(host.section('PortBindings')),
      SecurityOpt: listOrNothing(host.strings('SecurityOpt')),
      VolumeDriver: textOrNothing(host.string('VolumeDriver')),
    }),
  };
}

function device(json: Fields): object {
  return {
    PathOnHost: json.string('PathOnHost'),
    PathInContainer: json.string('PathInContainer'),
    CgroupPermissions: json.string('CgroupPermissions'),
  };
}

function mount(json: Fields, config: ContainerConfig): object {
  return isImageMount(json)
    ? compact({ ...writeImageMount(readImageMount(json)), ReadOnly: trueOrNothing(json.boolean('ReadOnly')) })
    : writeMountWithOptions(readMount(json, true), config);
}

function portBindings(json: Fields): object {
  const binding = (one: Fields) => ({ HostIp: one.string('HostIp'), HostPort: one.string('HostPort') });
  return Object.fromEntries(json.names().map((port) => [port, json.objects(port).map(binding)]));
}
