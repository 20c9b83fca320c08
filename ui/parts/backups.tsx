// The backups of a service's data: a mark for lists, and a table for its page.
import { backupState, type DataBackup } from '../../shared/api/backups.ts';
import type { ServiceSummary } from '../../shared/api/overview.ts';
import { useFaultTime } from '../live/clock.ts';
import type { Health } from '../model/health.ts';
import { Section, Table } from './layout.tsx';
import { Age, Status } from './marks.tsx';

const HEALTH = {
  failed: { tone: 'bad', word: 'backup failed' },
  old: { tone: 'bad', word: 'backup old' },
  none: { tone: 'idle', word: 'no backup' },
  good: { tone: 'good', word: 'backed up' },
  excluded: { tone: 'idle', word: 'left out' },
} as const satisfies Record<string, Health>;

function healthOf(data: DataBackup, now: number): Health {
  return HEALTH[data.Method === 'excluded' ? data.Method : backupState(data, now)];
}

/** Shows nothing while all is well. */
export function BackupMark({ service }: { readonly service: ServiceSummary }) {
  const now = useFaultTime();
  const all = service.Backups?.map((data) => healthOf(data, now)) ?? [];
  const worst = [HEALTH.failed, HEALTH.old, HEALTH.none].find((health) => all.includes(health));
  return worst === undefined ? null : (
    <div>
      <Status health={worst} />
    </div>
  );
}

export function BackupTable({ service }: { readonly service: ServiceSummary }) {
  const now = useFaultTime();
  return service.Backups === undefined ? null : (
    <Section title="Data">
      <Table
        rows={service.Backups.map((data) => ({ ...data, ID: `${data.Node} ${data.Name}` }))}
        empty="No data."
        columns={[
          ['Name', ({ Name }) => Name],
          ['Home', ({ Node }) => Node, 'extra'],
          ['Backup', (data) => <Status health={healthOf(data, now)} />],
          ['Age', ({ GoodAt }) => (GoodAt === 0 ? '–' : <Age since={GoodAt} />)],
        ]}
        detail={(data) => data.Method !== 'excluded' && data.Error}
      />
    </Section>
  );
}
