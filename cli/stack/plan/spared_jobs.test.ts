import { expect, it } from 'vitest';
import type { Service } from '../../client/types.ts';
import { DEPENDS_ON_LABEL } from '../model.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { withoutOpenWaits } from './spared_jobs.ts';

const completed = (key: string) => ({ [key]: { condition: 'service_completed_successfully' } });
const RELEASE = {
  db: {},
  migrate: { depends_on: ['db'] },
  seed: { depends_on: completed('migrate') },
  web: { depends_on: completed('seed') },
};
const BOTH = 's_migrate:completed,s_seed:completed';

it.each([
  ['have completed', {}, 'complete', BOTH],
  ['have completed with other code', { migrate: { ...RELEASE.migrate, command: 'new' } }, 'complete', BOTH],
  ['have failed', {}, 'failed', 's_db:started'],
  ['still run', {}, 'running', 's_db:started'],
  ['wait for other services', { migrate: {} }, 'complete', 's_db:started'],
])(
  'after a rollback past jobs that %s, a service still follows its database',
  async (_, change, State, label) => {
    const cluster = deployed(await wantedOf({ ...RELEASE, ...change }));
    const services = cluster.services.map((one) => ({
      ...one,
      JobStatus: { Runs: [{ State }] },
    })) as unknown as Service[];
    const wanted = withoutOpenWaits(await wantedOf(RELEASE), new Set(['s_migrate', 's_seed']), {
      ...cluster,
      services,
    });
    expect(wanted.services.find(({ Name }) => Name === 's_web')?.Labels?.[DEPENDS_ON_LABEL]).toBe(label);
  },
);
