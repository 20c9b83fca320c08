// Reports data that two copies of a program share, or that the replicas of a service split. The leader has judged it. Pure.
import type { DataCopy } from '../../shared/protocol/data.ts';
import type { Finding } from './finding.ts';

export function checkSharing(copies: readonly DataCopy[]): readonly Finding[] {
  return Array.from(new Set(copies.flatMap(({ sharing = [] }) => sharing)), (text) => ({
    severity: 'warning',
    check: 'data',
    node: '',
    problem: `Data has more than one writer: ${text}.`,
    command: 'skein volume ls --cluster',
  }));
}
