// The mirrors of a service's volumes: a mark for lists, and a table for its page.
import type { MirrorSummary, ServiceSummary } from '../../shared/api/overview.ts';
import type { Health } from '../model/states.ts';
import { Section, Table } from './layout.tsx';
import { Age, Status } from './marks.tsx';

function healthOf({ State, BehindSince }: MirrorSummary): Health {
  switch (State) {
    case 'current':
      return { tone: 'good', word: 'mirrored' };
    case 'copying':
      return { tone: 'busy', word: 'mirror copying' };
    case 'unknown':
      return { tone: 'bad', word: 'mirror unknown' };
    default:
      return { tone: 'bad', word: BehindSince === undefined ? 'mirror empty' : 'mirror behind' };
  }
}

/** Shows nothing while all is well. */
export function MirrorMark({ service }: { readonly service: ServiceSummary }) {
  const all = service.Mirrors?.map(healthOf) ?? [];
  const worst = all.find(({ tone }) => tone === 'bad') ?? all.find(({ tone }) => tone === 'busy');
  return worst === undefined ? null : (
    <div>
      <Status health={worst} />
    </div>
  );
}

export function MirrorTable({ service }: { readonly service: ServiceSummary }) {
  const rows = (service.Mirrors ?? []).map((one) => ({ ...one, ID: `${one.Home} ${one.Names.join()}` }));
  return rows.length === 0 ? null : (
    <Section title="Mirrors">
      <Table
        rows={rows}
        empty="No mirrors."
        columns={[
          ['Volumes', ({ Names }) => Names.join(', ')],
          ['Nodes', ({ Home, Mirror }) => (Mirror === '' ? Home : `${Home} → ${Mirror}`), 'extra'],
          ['State', (row) => <Status health={healthOf(row)} />],
          ['Behind', ({ BehindSince }) => (BehindSince === undefined ? '–' : <Age since={BehindSince} />)],
        ]}
        detail={({ State }) =>
          State !== 'current' && 'skein doctor has the cause, and the progress of a copy.'
        }
      />
    </Section>
  );
}
