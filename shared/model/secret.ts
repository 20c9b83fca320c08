// Data handed to tasks as files: secrets (never returned by the API) and configs.
import type { ContainerSpec } from './container.ts';
import type { Annotations, Id, Meta } from './meta.ts';

export type DataKind = 'secret' | 'config';

export interface DataVersion {
  /** Of the original object. */
  readonly id: Id;
  /** From 2. */
  readonly number: number;
}

export interface SecretSpec extends Annotations {
  readonly data: Uint8Array;
  readonly templating?: { readonly name: string };
}

export interface Secret {
  readonly id: Id;
  readonly meta: Meta;
  readonly spec: SecretSpec;
  /** Absent for the original, which is version 1. */
  readonly versionOf?: DataVersion;
}

export interface ConfigSpec extends Annotations {
  readonly data: Uint8Array;
  readonly templating?: { readonly name: string };
}

export interface Config {
  readonly id: Id;
  readonly meta: Meta;
  readonly spec: ConfigSpec;
  /** Absent for the original, which is version 1. */
  readonly versionOf?: DataVersion;
}

export function versionNumber({ versionOf }: Secret | Config): number {
  return versionOf?.number ?? 1;
}

/** The store finds the later versions of an object by this name, which no user can choose. */
export function versionsKey(originalId: Id): string {
  return `${originalId}/versions`;
}

/** The ids of the versions that a container gets. */
export function dataIdsOf(
  { secrets, configs }: Pick<ContainerSpec, 'secrets' | 'configs'>,
  kind: DataKind,
): readonly Id[] {
  return kind === 'secret'
    ? secrets.map(({ secretId }) => secretId)
    : configs.map(({ configId }) => configId);
}

/** Makes a stored spec ask for its own versions. In a request, a reference without `originalId` asks for the newest. */
export function withExactData(container: ContainerSpec): ContainerSpec {
  return {
    ...container,
    secrets: container.secrets.map((reference) => ({ originalId: reference.secretId, ...reference })),
    configs: container.configs.map((reference) => ({ originalId: reference.configId, ...reference })),
  };
}
