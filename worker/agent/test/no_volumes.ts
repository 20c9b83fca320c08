// A node without volumes, for tests that are about something else.
import type { VolumeSource } from '../volume_teller.ts';

export const NO_VOLUMES: VolumeSource = {
  findPath: async (path: string) => ({ path, exists: false, dataId: '' }),
  dataVolumes: async () => [],
  onChange: () => () => undefined,
};
