// What is mounted in a container, as `docker inspect` lists it under Mounts.
import type { ContainerView } from '../../../../worker/plain_container/api.ts';

/** The path of a volume's data holds the volume's name. The spec of a service may have placeholders there. */
const VOLUME_DATA = /([^/]+)\/_data(?:\/|$)/;

export function writeMountPoints({ record }: ContainerView): readonly unknown[] {
  const { spec, binds } = record.config;
  const modes = new Map(binds.map((text) => text.split(':')).map(([, target, mode = '']) => [target, mode]));
  return [
    ...(record.run?.mounts ?? record.mounts ?? []).map((mount) => {
      const asked = spec.mounts.find(({ target }) => target === mount.target);
      const volume = asked?.type === 'bind' ? undefined : VOLUME_DATA.exec(mount.source)?.[1];
      return {
        Type: volume === undefined ? 'bind' : 'volume',
        ...(volume !== undefined && { Name: volume, Driver: 'local' }),
        Source: mount.source,
        Destination: mount.target,
        Mode: modes.get(mount.target) ?? '',
        RW: !mount.readOnly,
        Propagation: volume === undefined ? mount.propagation : '',
      };
    }),
    ...spec.mounts
      .filter(({ type }) => type === 'tmpfs')
      .map(({ target, readOnly }) => ({
        Type: 'tmpfs',
        Source: '',
        Destination: target,
        Mode: '',
        RW: !readOnly,
        Propagation: '',
      })),
  ];
}
