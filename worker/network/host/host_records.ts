// Files that keep the host's side across restarts of the daemon. It stays as it was until the views are back.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { TransferPair } from '../desired/transfer.ts';
import type { HostPort } from '../table/nft_host.ts';

/** Ports of the host that lead into a network. */
export interface Published {
  readonly ports: readonly HostPort[];
  /** Subnets of the network. Absent in records of releases before 1.0.0. */
  readonly subnets?: readonly string[];
}

/** The record of one network. */
export interface HostRecord extends Published {
  readonly networkId: string;
  readonly transfer: TransferPair;
}

export function readHostRecords(path: string): HostRecord[] {
  try {
    const records: HostRecord[] = JSON.parse(readFileSync(path, 'utf8'));
    return records;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return [];
    }
    throw error;
  }
}

export function writeHostRecords(path: string, records: readonly HostRecord[]): void {
  writeRecord(path, records);
}

/** Writes in one step, so that a killed daemon leaves either the old or the new record. */
export function writeRecord(path: string, record: unknown): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const temporary = `${path}.new`;
  writeFileSync(temporary, JSON.stringify(record), { mode: 0o600 });
  renameSync(temporary, path);
}
