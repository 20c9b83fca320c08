// What the loss of its label does to a mirror. Only a deploy ends the mirror then, because its plan has said so. Pure.
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Service } from '../../../shared/model/service.ts';
import { MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import { cargoOf } from '../move_plan/move_plan.ts';
import { putMirror } from '../homes/mirror_records.ts';
import { queueEnd } from './begin.ts';
import { hasMirrorLabel, labelledBytes } from './labels.ts';
import type { MirrorWriter } from './next_record.ts';

/** For a deploy or rollback of a stack that has succeeded. Its plan names the mirrors of the volumes that the stack writes. */
export function endUnlabelledMirrors(on: MirrorWriter, stack: string, author: string): void {
  const { tx } = on;
  for (const record of [...tx.all('mirror')].filter(
    ({ isLabelled, state }) => isLabelled && state !== 'ended',
  )) {
    const cargo = cargoOf(tx, record.names, record.home.nodeId);
    const isWritten = cargo.tasks
      .filter(({ serviceId }) => tx.get('service', serviceId)?.spec.labels[STACK_LABEL] === stack)
      .flatMap(dataUses)
      .some(({ name, isWritten }) => isWritten && record.names.includes(name));
    if (isWritten && labelledBytes(cargo) === 0) {
      putMirror(tx, { ...record, isLabelled: false });
      queueEnd(on, record, author);
    }
  }
}

/** For an update that no plan has shown. @param service as it is stored now */
export function keptMirrorNotes(view: ReadView, { previousSpec }: Service): readonly string[] {
  const sources = (previousSpec && hasMirrorLabel(previousSpec) ? previousSpec.task.container.mounts : [])
    .filter(({ volume }) => volume !== undefined && MIRROR_LABEL in volume.labels)
    .map(({ source }) => source);
  return sources
    .filter((name) =>
      view
        .byName('mirror', name)
        .some(
          ({ names, home, isLabelled }) =>
            isLabelled && labelledBytes(cargoOf(view, names, home.nodeId)) === 0,
        ),
    )
    .map(
      (name) =>
        `volume ${name} keeps its mirror without the label. To end it, run \`skein volume mirror --off ${shellWord(name)}\``,
    );
}
