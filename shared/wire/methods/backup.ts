// Only the local socket gives backups, because they contain every key of the cluster.
import type { BackupService } from '../../protocol/backup.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { backupJson, backupPart, backupRequest } from '../calls/backup.ts';
import { emptyResponse } from '../calls/empty.ts';
import { streamMethods, unaryMethods } from './build.ts';

/** A plan waits until the nodes have found a new leader. */
const TIMEOUT_MS = 60_000;

const calls = unaryMethods('Backup', ['local'], TIMEOUT_MS);
const backup = streamMethods('Backup', ['local']);

export const backupMethods: MethodTable<BackupService> = {
  create: backup.serverStream('Create', backupRequest, backupPart),
  getSettings: calls.readWithoutRequest('GetSettings', backupJson()),
  getStatus: calls.readWithoutRequest('GetStatus', backupJson()),
  change: calls.unary('Change', backupJson(), emptyResponse),
  plan: calls.readWithoutRequest('Plan', backupJson()),
  describeData: calls.unary('DescribeData', backupJson(), backupJson()),
  prepareRestore: calls.unary('PrepareRestore', backupJson(), backupJson()),
  begin: calls.unary('Begin', backupJson(), backupJson()),
  getWork: calls.unary('GetWork', backupJson(), backupJson()),
  advance: calls.unary('Advance', backupJson(), emptyResponse),
  show: calls.unary('Show', backupJson(), emptyResponse),
};
