// Checks the promises of versions of secrets and configs: they count up, an update takes the newest, and none is lost while a
// task or a rollback needs it.
import type { ReadView, StoreChange } from '../../../manager/store/api.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { type Config, type DataKind, dataIdsOf, versionNumber } from '../../../shared/model/secret.ts';
import type { Service } from '../../../shared/model/service.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { VERSIONED } from '../users/versions.ts';
import { Violation, type World } from '../world.ts';

const KINDS = ['secret', 'config'] as const;

export class VersionChecks {
  readonly counts = { versionRolls: 0, prunedVersions: 0 };
  private readonly world: World;
  private readonly newest = new Map<DataKind, Config>();

  constructor(world: World) {
    this.world = world;
  }

  /** Call this once for each commit, with the state after it. */
  follow(view: ReadView, changes: readonly StoreChange[]): void {
    const newestIds = new Set([...this.newest.values()].map(({ id }) => id));
    for (const { table, action, object } of changes) {
      if ((table === 'secret' || table === 'config') && object.spec.name === VERSIONED) {
        this.counts.prunedVersions += Number(action === 'remove');
        if (action === 'create') {
          this.checkNumber(table, object);
          newestIds.add(object.id);
        }
      }
    }
    for (const change of changes) {
      if (change.table === 'service' && change.action === 'update' && change.object.spec.name === VERSIONED) {
        this.checkUpdate(change.previous, change.object, newestIds);
      }
    }
    for (const service of view.byName('service', VERSIONED)) {
      this.checkKept(view, service);
    }
  }

  private checkNumber(kind: DataKind, version: Config): void {
    const before = this.newest.get(kind);
    const next = before === undefined ? 1 : versionNumber(before) + 1;
    this.expect(versionNumber(version) === next, `${kind} ${version.id} is not version ${next}`);
    this.newest.set(kind, version);
  }

  /** @param newestIds each was the newest version at some time in this commit */
  private checkUpdate(before: Service, after: Service, newestIds: ReadonlySet<Id>): void {
    if (after.specVersion > Math.max(before.specVersion, before.previousSpecVersion ?? 0)) {
      this.counts.versionRolls += 1;
      for (const id of KINDS.flatMap((kind) => dataIdsOf(after.spec.task.container, kind))) {
        this.expect(newestIds.has(id), `an update takes the old version ${id}`);
      }
    }
  }

  private checkKept(
    view: ReadView,
    { id: serviceId, spec, previousSpec = spec, history = [] }: Service,
  ): void {
    const containers = [
      ...[spec, previousSpec, ...history].map(({ task }) => task.container),
      ...view.tasksByService(serviceId).map(containerSpecOf),
    ];
    for (const kind of KINDS) {
      for (const id of containers.flatMap((container) => dataIdsOf(container, kind))) {
        this.expect((view.get(kind, id)?.spec.data.length ?? 0) > 0, `${kind} ${id} is needed, and gone`);
      }
    }
  }

  private expect(holds: boolean, message: string): void {
    if (!holds) {
      this.world.violate(new Violation('right-version', message));
    }
  }
}
