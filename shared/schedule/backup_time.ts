// Decides whether the cluster's scheduled backup is due. Pure.
import type { BackupSettings, ClusterBackups } from '../model/volumes/backup.ts';
import { isTooFarAhead } from './times.ts';

interface Plan extends Pick<ClusterBackups, 'isPaused' | 'dueAt'> {
  readonly settings: Pick<BackupSettings, 'schedule'>;
}

/** After a clock was far ahead, nobody knows the age of the last backup. So one is made, and it sets all dates right. */
export function isBackupDue({ isPaused, dueAt, settings }: Plan, timeOfDay: number): boolean {
  const times = { expression: settings.schedule, timeZone: 'UTC' };
  return !isPaused && (dueAt <= timeOfDay || isTooFarAhead(times, dueAt, timeOfDay));
}
