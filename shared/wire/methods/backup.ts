// Only the local socket gives backups, because they contain every key of the cluster.
import type { BackupService } from '../../protocol/backup.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { backupPart, backupRequest } from '../calls/backup.ts';
import { streamMethods } from './build.ts';

const backup = streamMethods('Backup', ['local']);

export const backupMethods: MethodTable<BackupService> = {
  create: backup.serverStream('Create', backupRequest, backupPart),
};
