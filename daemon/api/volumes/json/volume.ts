// Volumes between the Engine API's JSON and this node's own.
import { limitedLabels } from '../../../../shared/container/labels.ts';
import type { CreateVolume, LocalVolume } from '../../../../worker/volume/api.ts';
import { ANONYMOUS_LABEL } from '../../../../worker/volume/api.ts';
import { notImplemented } from '../../errors.ts';
import { type Fields, timestamp } from '../../fields.ts';

/** @param newName for a volume that is asked for without a name */
export function readVolume(json: Fields, newName: () => string): CreateVolume {
  if (json.has('ClusterVolumeSpec')) {
    throw notImplemented(
      'cluster volumes (CSI): use a volume with NFS or CIFS options for data that all nodes share',
    );
  }
  const name = json.string('Name');
  const labels = limitedLabels(json.stringMap('Labels'));
  return {
    name: name === '' ? newName() : name,
    driver: json.string('Driver'),
    labels: name === '' ? { ...labels, [ANONYMOUS_LABEL]: '' } : labels,
    options: json.stringMap('DriverOpts'),
  };
}

export function writeVolume(volume: LocalVolume): Record<string, unknown> {
  return {
    CreatedAt: timestamp(volume.createdAt),
    Driver: volume.driver,
    Labels: volume.labels,
    Mountpoint: volume.mountpoint,
    Name: volume.name,
    Options: volume.options,
    Scope: 'local',
  };
}
