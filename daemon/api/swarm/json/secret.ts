// Secrets and configs between the Engine API's JSON and the model. A secret's data is never sent back.
import { refuseHidden } from '../../access/sent_back.ts';
import { notImplemented } from '../../errors.ts';
import {
  type Config,
  type ConfigSpec,
  type DataKind,
  dataIdsOf,
  type Secret,
  type SecretSpec,
  versionNumber,
} from '../../../../shared/model/secret.ts';
import type { ListedService } from '../../../../shared/protocol/control.ts';
import { compact, type Fields, timestamp } from '../../fields.ts';

export function readSecretSpec(json: Fields): SecretSpec {
  if (json.section('Driver').string('Name') !== '') {
    throw notImplemented('secret drivers');
  }
  return readDataSpec(json);
}

export function readConfigSpec(json: Fields): ConfigSpec {
  return readDataSpec(json);
}

function readDataSpec(json: Fields): SecretSpec {
  refuseHidden(json.stringMap('Labels'));
  const templating = json.object('Templating');
  if (Object.keys(templating?.stringMap('Options') ?? {}).length > 0) {
    throw notImplemented('Templating.Options, because the driver golang has none: leave them out');
  }
  return {
    name: json.string('Name'),
    labels: json.stringMap('Labels'),
    data: json.bytes('Data'),
    ...(templating !== undefined && { templating: { name: templating.string('Name') } }),
  };
}

export function writeSecret(secret: Secret): Record<string, unknown> {
  return writeData(secret, undefined);
}

export function writeConfig(config: Config): Record<string, unknown> {
  return writeData(config, Buffer.from(config.spec.data).toString('base64'));
}

/** Newest first, each with the services whose spec has it. */
export function writeHistory(
  kind: DataKind,
  versions: readonly Config[],
  services: readonly ListedService[],
): readonly Record<string, unknown>[] {
  const specs = services.map(({ service }) => service.spec);
  return versions.toReversed().map((version) => ({
    Version: versionNumber(version),
    CreatedAt: timestamp(version.meta.createdAt),
    Services: specs
      .filter(({ task }) => dataIdsOf(task.container, kind).includes(version.id))
      .map(({ name }) => name)
      .sort(),
    ...(kind === 'config' && { Data: Buffer.from(version.spec.data).toString('base64') }),
  }));
}

function writeData(object: Secret | Config, data: string | undefined): Record<string, unknown> {
  return {
    ID: object.id,
    Version: { Index: object.meta.version },
    CreatedAt: timestamp(object.meta.createdAt),
    UpdatedAt: timestamp(object.meta.updatedAt),
    Spec: compact({
      Name: object.spec.name,
      Labels: object.spec.labels,
      Data: data,
      Templating: object.spec.templating && { Name: object.spec.templating.name },
    }),
  };
}
