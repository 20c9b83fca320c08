// Reads from the specs of services which volumes are to have a mirror, and how large. Pure.
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import { sizeByLabel } from '../../../shared/api/mirror_size.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { type Cargo, cargoOf } from '../move_plan/move_plan.ts';
import { bindingCopies, writerOf } from '../homes/records.ts';
import { type Site, siteOf } from '../homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';

export interface LabelledGroup {
  readonly home: Site;
  readonly cargo: Cargo;
  readonly sizeBytes: number;
}

export function hasMirrorLabel({ task }: ServiceSpec): boolean {
  return task.container.mounts.some(({ volume }) => volume !== undefined && MIRROR_LABEL in volume.labels);
}

export function wantsMirror(task: Task): boolean {
  return dataUses(task).some(({ labels }) => MIRROR_LABEL in labels);
}

/** The sum of its volumes' labels, because they share one disk. 0 if none has the label. */
export function labelledBytes({ names, tasks }: Pick<Cargo, 'names' | 'tasks'>): number {
  const uses = tasks.flatMap(dataUses);
  const sizesOf = (name: string) =>
    uses.filter((use) => use.name === name).map(({ labels }) => sizeByLabel(labels));
  return names.reduce((sum, name) => sum + Math.max(0, ...sizesOf(name)), 0);
}

/** The groups of this service's replicas that have a home or a plan for one, and a label. */
export function labelledGroups(view: ReadView, service: Service): readonly LabelledGroup[] {
  const groups = new Map<string, LabelledGroup>();
  const names = hasMirrorLabel(service.spec)
    ? view.tasksByService(service.id).flatMap((task) => dataUses(task).map(({ name }) => name))
    : [];
  for (const name of new Set(names)) {
    const copies = bindingCopies(view, name);
    const copy = copies.find((one) => writerOf(one, service.spec.name)) ?? copies[0];
    const cargo = copy && cargoOf(view, [name], copy.nodeId);
    if (copy !== undefined && cargo !== undefined && labelledBytes(cargo) > 0) {
      const home = siteOf(view, copy.nodeId);
      groups.set(`${copy.nodeId} ${cargo.names}`, { home, cargo, sizeBytes: labelledBytes(cargo) });
    }
  }
  return [...groups.values()];
}
