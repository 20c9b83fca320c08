// Simulates the user of versions: it changes a secret and a config, updates their service, and rolls it back.
import { newestOf } from '../../../manager/store/data_versions.ts';
import { DEFAULT_UPDATE } from '../../../shared/model/update_config.ts';
import type { ReadView } from '../../../manager/store/api.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import { containerSpec, serviceSpec, taskSpec } from '../../support/objects.ts';
import { localContext } from '../machine/agent_process.ts';

/** The name of the secret, the config and the service. */
export const VERSIONED = 'versioned';

/** As clients send it: with the original ids. */
function specOf(secretId: Id, configId: Id): ServiceSpec {
  const file = { name: VERSIONED, uid: '0', gid: '0', mode: 0o444 };
  const container = containerSpec({
    secrets: [{ secretId, secretName: VERSIONED, file }],
    configs: [{ configId, configName: VERSIONED, file }],
  });
  return serviceSpec({
    name: VERSIONED,
    mode: { kind: 'replicated', replicas: 2 },
    task: taskSpec({ container, restart: { condition: 'any', delayMs: 300, maxAttempts: 0 } }),
    update: { ...DEFAULT_UPDATE, monitorMs: 300, failureAction: 'continue' },
    rollback: { ...DEFAULT_UPDATE, monitorMs: 300, failureAction: 'continue' },
  });
}

/** @param dice from 0 to 1 */
export function versionCall(control: ControlService, view: ReadView, dice: number): Promise<unknown> {
  const context = localContext();
  const data = { name: VERSIONED, labels: {}, data: new TextEncoder().encode(String(dice)) };
  const [secret] = view.byName('secret', VERSIONED);
  const [config] = view.byName('config', VERSIONED);
  const [service] = view.byName('service', VERSIONED);
  if (secret === undefined || config === undefined) {
    return control[secret === undefined ? 'createSecret' : 'createConfig']({ spec: data }, context);
  }
  const spec = specOf(secret.id, config.id);
  if (service === undefined) {
    return control.createService({ spec }, context);
  }
  if (dice < 0.2) {
    const rollback = dice < 0.06 ? 'previous' : 'none';
    return control.updateService({ ref: VERSIONED, version: service.meta.version, spec, rollback }, context);
  }
  const isSecret = dice < 0.6;
  const { version } = (isSecret ? newestOf(view, 'secret', secret) : newestOf(view, 'config', config)).meta;
  return control[isSecret ? 'updateSecret' : 'updateConfig'](
    { ref: VERSIONED, version, spec: data },
    context,
  );
}
