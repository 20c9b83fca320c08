// What is mounted in a container, as `docker inspect` lists it under Mounts, and the JSON of mounts of images.
import { subpathProblem, targetProblem } from '../../../../shared/container/mounts.ts';
import { SkeinError } from '../../../../shared/errors.ts';
import { cleanTarget, mountTargetProblem } from '../../../../shared/mount_target.ts';
import type { ContainerView, ImageMount } from '../../../../worker/plain_container/api.ts';
import type { Fields } from '../../fields.ts';

/** The path of a volume's data holds the volume's name. The spec of a service may have placeholders there. */
const VOLUME_DATA = /([^/]+)\/_data(?:\/|$)/;

export function writeMountPoints({ record }: ContainerView): readonly unknown[] {
  const { spec, binds, imageMounts = [] } = record.config;
  const modes = new Map(binds.map((text) => text.split(':')).map(([, target, mode = '']) => [target, mode]));
  return [
    ...(record.run?.mounts ?? record.mounts ?? []).map((mount) => {
      const asked = spec.mounts.find(({ target }) => target === mount.target);
      const volume = asked?.type === 'bind' ? undefined : VOLUME_DATA.exec(mount.source)?.[1];
      return {
        Type: volume === undefined ? 'bind' : 'volume',
        ...(volume !== undefined && { Name: volume, Driver: mount.plugin ?? 'local' }),
        Source: mount.source,
        Destination: cleanTarget(mount.target),
        Mode: modes.get(mount.target) ?? '',
        RW: !mount.readOnly,
        Propagation: volume === undefined ? mount.propagation : '',
      };
    }),
    ...imageMounts.map(({ image, target }) => ({
      Type: 'image',
      Name: image,
      Source: '',
      Destination: target,
      Mode: '',
      RW: false,
      Propagation: 'rprivate',
    })),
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

export function isImageMount(json: Fields): boolean {
  return json.string('Type') === 'image';
}

/** @throws SkeinError `bad-container-config` */
export function readImageMount(json: Fields): ImageMount {
  const [image, target] = [json.string('Source'), json.string('Target')];
  const subpath = json.section('ImageOptions').string('Subpath');
  const problem =
    image === ''
      ? 'field Source must not be empty'
      : (targetProblem(target) ?? mountTargetProblem(target) ?? subpathProblem(subpath));
  if (problem !== undefined) {
    throw new SkeinError(
      'invalid',
      'bad-container-config',
      `invalid mount config for type "image": ${problem}`,
    );
  }
  return { image, target, subpath };
}

export function writeImageMount({ image, target, subpath }: ImageMount): Record<string, unknown> {
  return {
    Type: 'image',
    Source: image,
    Target: target,
    ...(subpath !== '' && { ImageOptions: { Subpath: subpath } }),
  };
}
