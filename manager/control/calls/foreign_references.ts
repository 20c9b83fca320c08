// Lets a spec from another cluster make a service. Its secrets and configs have other ids here, so their names count.
import type { Id } from '../../../shared/model/meta.ts';
import type { DataKind } from '../../../shared/model/secret.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';

/** An id that exists always stays. Each replaced id gives a warning. */
export function withLocalIds(
  view: ReadView,
  spec: ServiceSpec,
): { readonly spec: ServiceSpec; readonly warnings: readonly string[] } {
  const warnings = new Set<string>();
  const localId = (kind: DataKind, id: Id, name: string): Id => {
    const [named] = view.get(kind, id) === undefined ? view.byName(kind, name) : [];
    if (named !== undefined) {
      warnings.add(`no ${kind} has the id ${id}, so ${spec.name} gets the ${kind} named ${name}`);
    }
    return named?.id ?? id;
  };
  const { secrets, configs } = spec.task.container;
  const container = {
    ...spec.task.container,
    secrets: secrets.map((one) => ({ ...one, secretId: localId('secret', one.secretId, one.secretName) })),
    configs: configs.map((one) => ({ ...one, configId: localId('config', one.configId, one.configName) })),
  };
  return { spec: { ...spec, task: { ...spec.task, container } }, warnings: [...warnings] };
}
