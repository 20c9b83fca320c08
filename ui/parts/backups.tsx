// The backups of a service's data: a mark for lists, and a table for its page.
import {
  backupState,
  type DataBackup,
  GAP_CURES,
  GAP_REASONS,
  type LeftOutData,
  SURPRISING_GAPS,
} from '../../shared/api/backups.ts';
import type { ServiceSummary } from '../../shared/api/overview.ts';
import { useNow } from '../live/clock.ts';
import { useWorld } from '../live/world.ts';
import type { Health } from '../model/states.ts';
import { Section, Table } from './layout.tsx';
import { Age, Status } from './marks.tsx';

/** A backup grows old without any news from the cluster. */
const REDRAW_MS = 5_000;

const REPOSITORY_FAULTS = ['backup-damaged', 'restore-failed'];

const HEALTH = {
  failed: { tone: 'bad', word: 'backup failed' },
  old: { tone: 'bad', word: 'backup old' },
  none: { tone: 'idle', word: 'no backup' },
  good: { tone: 'good', word: 'backed up' },
  doubtful: { tone: 'bad', word: 'may not restore' },
  excluded: { tone: 'idle', word: 'left out' },
  lacking: { tone: 'idle', word: 'data left out' },
} as const satisfies Record<string, Health>;

function healthOf(data: DataBackup, now: number): Health {
  return HEALTH[data.Method === 'excluded' ? data.Method : backupState(data, now)];
}

/** Shows nothing while all is well. */
export function BackupMark({ service }: { readonly service: ServiceSummary }) {
  const now = useNow(REDRAW_MS);
  const all = service.Backups?.map((data) => healthOf(data, now)) ?? [];
  if (service.LeftOut?.some(({ Reason }) => SURPRISING_GAPS.includes(Reason))) {
    all.push(HEALTH.lacking);
  }
  const worst = [HEALTH.failed, HEALTH.old, HEALTH.lacking, HEALTH.none].find((health) =>
    all.includes(health),
  );
  return worst === undefined ? null : (
    <div>
      <Status health={worst} />
    </div>
  );
}

export function BackupTable({ service }: { readonly service: ServiceSummary }) {
  const now = useNow(REDRAW_MS);
  const damage = useWorld().reading.Findings.find(
    ({ Kind, Severity }) => REPOSITORY_FAULTS.includes(Kind) && Severity === 'critical',
  );
  const rows = [
    ...(service.Backups ?? []).map((data) => homeRow(data, now, damage?.Problem)),
    ...(service.LeftOut ?? []).map(leftOutRow),
  ];
  return rows.length === 0 ? null : (
    <Section title="Data">
      <Table
        rows={rows}
        empty="No data."
        columns={[
          ['Name', ({ name }) => name],
          ['Nodes', ({ nodes }) => nodes, 'extra'],
          ['Backup', ({ health }) => <Status health={health} />],
          ['Age', ({ goodAt }) => (goodAt === 0 ? '–' : <Age since={goodAt} />)],
        ]}
        detail={({ detail }) => detail}
      />
    </Section>
  );
}

/** @param damage the leader's finding about the repository. A backup that was saved well may be lost there */
function homeRow(data: DataBackup, now: number, damage: string | undefined) {
  const health = healthOf(data, now);
  const isDoubtful = health === HEALTH.good && damage !== undefined;
  return {
    ID: `${data.Node} ${data.Name}`,
    name: data.Name,
    nodes: data.Node,
    health: isDoubtful ? HEALTH.doubtful : health,
    goodAt: data.GoodAt,
    detail: isDoubtful ? damage : data.Method !== 'excluded' && data.Error,
  };
}

function leftOutRow({ Name, Path, Nodes, Reason }: LeftOutData, index: number) {
  return {
    ID: `left out ${index}`,
    name: Path ?? Name,
    nodes: Nodes.join(', '),
    health: HEALTH.excluded,
    goodAt: 0,
    detail:
      Reason !== 'label' &&
      `No backup has it, because ${GAP_REASONS[Reason]}. To have it saved, ${GAP_CURES[Reason]}.`,
  };
}
