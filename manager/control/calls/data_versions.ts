// The versions of secrets and configs. The original object is version 1. Changed data becomes an object of its own in the same
// table, because two versions would not fit into one raft entry. Clients see one object: the original id with the newest spec.
import type { ContainerSpec } from '../../../shared/model/container.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import { type Config, dataIdsOf, type DataKind, versionNumber } from '../../../shared/model/secret.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { newestOf, versionsOf } from '../../store/data_versions.ts';
import { invalid } from '../errors.ts';

/** The newest versions stay even if nothing uses them, so that people can look at them. */
const VERSIONS_KEPT = 5;

/** The object as clients see it. A later version is shown as it is. */
export function shownData(view: ReadView, kind: DataKind, object: Config): Config {
  const { meta, spec } = newestOf(view, kind, object);
  return { ...object, meta: { ...meta, createdAt: object.meta.createdAt }, spec };
}

/** @throws SkeinError `bad-spec` for a later version, which can only be read */
export function requireOriginal(kind: DataKind, object: Config): Config {
  if (object.versionOf !== undefined) {
    const { name } = object.spec;
    throw invalid(
      `${object.id} is version ${versionNumber(object)} of ${kind} ${name}: use the name ${name}`,
    );
  }
  return object;
}

/** Removes old versions that no task and no stored spec names. The original only loses its data, because it holds the id. */
export function pruneVersions(tx: WriteTransaction, kind: DataKind, original: Config): void {
  const old = versionsOf(tx, kind, original).slice(0, -VERSIONS_KEPT);
  const specs = old.length === 0 ? [] : [...tx.all('service')].flatMap(storedSpecs);
  const named = new Set(specs.flatMap(({ task }) => dataIdsOf(task.container, kind)));
  for (const version of old) {
    const tasks = kind === 'secret' ? tx.tasksBySecret(version.id) : tx.tasksByConfig(version.id);
    if (named.has(version.id) || tasks.length > 0) {
      continue;
    }
    if (version.versionOf === undefined) {
      tx.update(kind, { ...version, spec: { ...version.spec, data: new Uint8Array(0) } });
    } else {
      tx.remove(kind, version.id);
    }
  }
}

/** All that a rollback can return to. */
function storedSpecs({
  spec,
  previousSpec = spec,
  history = [],
}: Service): readonly Pick<ServiceSpec, 'task'>[] {
  return [spec, previousSpec, ...history];
}

/**
 * Points the references of a requested spec at the newest versions. So a deploy that changes several files and the image is one
 * update, and one rollback undoes it. Scaling keeps the versions that a rollback has returned to.
 * @param service absent for a new one
 */
export function withVersions(view: ReadView, spec: ServiceSpec, service?: Service): ServiceSpec {
  const unversioned = (one: ServiceSpec): ServiceSpec => mapReferences(one, (_kind, id) => id);
  const isScaling =
    service !== undefined &&
    !same(service.spec.mode, spec.mode) &&
    same(unversioned(service.spec).task, unversioned(spec).task);
  return mapReferences(spec, (kind, id, at) => {
    // See `withExactData`.
    if (spec.task.container[`${kind}s`][at]?.originalId !== undefined) {
      return dataIdsOf(spec.task.container, kind)[at] ?? id;
    }
    const original = view.get(kind, id);
    if (original === undefined) {
      return id;
    }
    const newest = newestOf(view, kind, requireOriginal(kind, original));
    // A version that is younger than the service's last change was never rolled back.
    const isKept = isScaling && newest.meta.createdAt <= service.meta.updatedAt;
    return isKept ? (dataIdsOf(service.spec.task.container, kind)[at] ?? id) : newest.id;
  });
}

/** Tells the user which versions an update changes, and which are not the newest. */
export function versionNotes(view: ReadView, before: ServiceSpec, after: ServiceSpec): readonly string[] {
  return (['secret', 'config'] as const).flatMap((kind) => {
    const had = new Set(dataIdsOf(before.task.container, kind));
    return [...new Set(dataIdsOf(after.task.container, kind))].flatMap((id) => {
      const version = view.get(kind, id);
      const original = view.get(kind, version?.versionOf?.id ?? id);
      if (version === undefined || original === undefined) {
        return [];
      }
      const [number, newest] = [versionNumber(version), versionNumber(newestOf(view, kind, original))];
      const note = `${after.name} gets version ${number} of ${kind} ${version.spec.name}`;
      if (number < newest) {
        return [`${note}. Its next update takes version ${newest}`];
      }
      return number > 1 && !had.has(id) ? [note] : [];
    });
  });
}

/** @param choose gets the original id and the place of the reference, and returns the id of a version */
function mapReferences(spec: ServiceSpec, choose: (kind: DataKind, id: Id, at: number) => Id): ServiceSpec {
  const { secrets, configs } = spec.task.container;
  const container: ContainerSpec = {
    ...spec.task.container,
    secrets: secrets.map(({ secretId, originalId = secretId, ...rest }, at) => {
      const id = choose('secret', originalId, at);
      return { ...rest, secretId: id, ...(id !== originalId && { originalId }) };
    }),
    configs: configs.map(({ configId, originalId = configId, ...rest }, at) => {
      const id = choose('config', originalId, at);
      return { ...rest, configId: id, ...(id !== originalId && { originalId }) };
    }),
  };
  return { ...spec, task: { ...spec.task, container } };
}
