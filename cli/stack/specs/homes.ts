// Keeps services on a node by an empty volume, which has a home like any other. Pure.
import { volumeName } from '../../../shared/api/stack_names.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { HOME_TARGET, mountsOf, STACK_LABEL, withMounts } from '../model.ts';

/** @param key of the service that owns the volume. Services that read it run on that one's node. */
export function withHome(
  spec: ServiceSpec,
  stack: string,
  key: string,
  access: 'read' | 'write',
): ServiceSpec {
  const home = {
    Type: 'volume',
    Source: volumeName(stack, 'home', `${key}/home`),
    Target: HOME_TARGET,
    ...(access === 'read' && { ReadOnly: true }),
    VolumeOptions: { Labels: { [STACK_LABEL]: stack } },
  };
  return withMounts(spec, [...mountsOf(spec).filter(({ Source }) => Source !== home.Source), home]);
}
