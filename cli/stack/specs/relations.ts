// What services mean to each other: the order of their start, their names by `links`, and the data that they share. Pure.
import { DATA_GROUP_LABEL } from '../../../shared/api/stack_labels.ts';
import type { ServiceSpec } from '../../client/types.ts';
import type { Project } from '../compose/project.ts';
import { DEPENDS_ON_LABEL, dataMounts, serviceName } from '../model.ts';

const CONDITIONS = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};
/** The managers wait for so many users of one volume before they place it. */
const MAX_GROUP_NAMES = 32;
/** Of the jobs behind its dependencies, a service names only so many. */
const MAX_INDIRECT_JOBS = 16;

export class Relations {
  private readonly project: Project;
  private readonly awaited: ReadonlySet<string>;
  private readonly links: ReadonlyMap<string, readonly (readonly string[])[]>;
  private readonly jobs = new Map<string, readonly string[]>();

  constructor(project: Project) {
    this.project = project;
    const all = Object.keys(project.services).flatMap((key) => this.direct(key));
    this.awaited = new Set(all.filter(([, condition]) => condition === 'completed').map(([name]) => name));
    const links = Object.values(project.services).flatMap(({ links = [] }) =>
      links.map((link) => link.split(':')),
    );
    this.links = Map.groupBy(links, ([name = '']) => name);
  }

  isAwaited(key: string): boolean {
    return this.awaited.has(key);
  }

  linkedNames(key: string): readonly string[] {
    return (this.links.get(key) ?? []).flatMap(([, alias]) => alias ?? []);
  }

  /** It has the jobs behind the dependencies too, because an unchanged service between them would not hold anything back. */
  orderLabel(key: string): string | undefined {
    const all = new Map([
      ...this.direct(key),
      ...this.jobsBefore(key).map((job) => [job, 'completed'] as const),
    ]);
    const entries = [...all]
      .map(([name, condition]) => `${serviceName(this.project.name, name)}:${condition}`)
      .sort();
    return (
      entries.concat(this.project.services[key]?.deploy?.labels?.[DEPENDS_ON_LABEL] ?? []).join(',') ||
      undefined
    );
  }

  /** Without services that start no task. */
  private direct(key: string): readonly (readonly [name: string, condition: string])[] {
    const { services } = this.project;
    return Object.entries(services[key]?.depends_on ?? {})
      .filter(
        ([name]) =>
          Object.hasOwn(services, name) && (services[name]?.deploy?.replicas ?? services[name]?.scale) !== 0,
      )
      .map(([name, { condition }]) => [name, CONDITIONS[condition]]);
  }

  /** The loader has refused circles. */
  private jobsBefore(key: string): readonly string[] {
    const all = () =>
      this.direct(key).flatMap(([name, condition]) => [
        ...(condition === 'completed' ? [name] : []),
        ...this.jobsBefore(name),
      ]);
    const jobs = this.jobs.get(key) ?? [...new Set(all())].slice(0, MAX_INDIRECT_JOBS);
    this.jobs.set(key, jobs);
    return jobs;
  }
}

/** The label matters only for a service's first start, so one that exists keeps its own. */
export function withDataGroups(
  specs: readonly ServiceSpec[],
  stored: ReadonlyMap<string, ServiceSpec>,
): readonly ServiceSpec[] {
  const users = Map.groupBy(
    specs.flatMap((spec) => dataMounts(spec).map(({ Source }) => ({ Source, name: spec.Name }))),
    ({ Source }) => Source,
  );
  return specs.map((spec) => {
    const group = new Set(
      dataMounts(spec)
        .flatMap(({ Source }) => users.get(Source)?.slice(-MAX_GROUP_NAMES) ?? [])
        .map(({ name }) => name),
    );
    const label = stored.has(spec.Name)
      ? stored.get(spec.Name)?.Labels?.[DATA_GROUP_LABEL]
      : group.size > 1 && [...group].join(',');
    return label ? { ...spec, Labels: { ...spec.Labels, [DATA_GROUP_LABEL]: label } } : spec;
  });
}
