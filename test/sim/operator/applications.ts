// The operator's applications, and the specs that a deploy of each would send.
import type { ReadView } from '../../../manager/store/api.ts';
import { COMPOSE_LABEL } from '../../../shared/api/stack_labels.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { DEFAULT_UPDATE } from '../../../shared/model/update_config.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import type { Random } from '../../../shared/random.ts';
import { containerSpec, serviceSpec, taskSpec } from '../../support/objects.ts';

export interface Application {
  readonly name: string;
  readonly image: string;
  readonly source: string;
  readonly target: string;
  /** Its data, one name for each replica. */
  readonly names: readonly string[];
}

export const APPLICATIONS: readonly Application[] = [
  { name: 'db', image: 'postgres:16', source: 'rows', target: '/var/lib/postgresql/data', names: ['rows'] },
  {
    name: 'files',
    image: 'mariadb:11',
    source: '/srv/files',
    target: '/var/lib/mysql',
    names: ['/srv/files'],
  },
  {
    name: 'shards',
    image: 'mongo:7',
    source: 'shard-{{.Task.Slot}}',
    target: '/data/db',
    names: ['shard-1', 'shard-2'],
  },
];

/** Few, so that the commands of a history meet on the same data. */
export function drawApplications(random: Random): readonly Application[] {
  const dice = random.next();
  const names = dice < 0.45 ? ['db'] : dice < 0.7 ? ['files'] : dice < 0.9 ? ['db', 'files'] : ['shards'];
  return APPLICATIONS.filter(({ name }) => names.includes(name));
}

export interface Release {
  readonly stack: string;
  readonly service: string;
  readonly version: number;
  readonly constraints: readonly string[];
}

export function specOf({ image, source, target, names }: Application, release: Release): ServiceSpec {
  const { stack, service, version, constraints } = release;
  const labels = { [STACK_LABEL]: stack, [COMPOSE_LABEL]: 'true' };
  const type = isFolder(source) ? 'bind' : 'volume';
  return serviceSpec({
    name: service,
    labels,
    mode: { kind: 'replicated', replicas: names.length },
    task: taskSpec({
      container: containerSpec({
        image,
        labels,
        env: [`VERSION=${version}`],
        mounts: [{ type, source, target, readOnly: false }],
      }),
      restart: { condition: 'any', delayMs: 300, maxAttempts: 0 },
      placement: { constraints, preferences: [], maxReplicas: 0, platforms: [] },
    }),
    update: { ...DEFAULT_UPDATE, order: 'start-first', monitorMs: 300, failureAction: 'continue' },
  });
}

/** Oldest first. There are several only if skein has let a second one in. */
export function servicesOf(view: ReadView, { image }: Application): readonly Service[] {
  return [...view.all('service')]
    .filter(({ spec }) => spec.task.container.image === image)
    .sort((a, b) => a.meta.version - b.meta.version);
}

export function stackOf({ spec }: Pick<Service, 'spec'>): string {
  return spec.labels[STACK_LABEL] ?? '';
}

export function constraintsOf(service: Service | undefined): readonly string[] {
  return service?.spec.task.placement?.constraints ?? [];
}

export function dataOf({ spec }: Service): readonly string[] {
  return APPLICATIONS.find(({ image }) => image === spec.task.container.image)?.names ?? [];
}
