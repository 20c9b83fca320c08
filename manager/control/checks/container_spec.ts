// Checks a container spec by itself, with Docker's error texts. Pure.
import { healthcheckProblem } from '../../../shared/container/healthcheck.ts';
import { mountProblem } from '../../../shared/container/mounts.ts';
import type {
  ConfigReference,
  ContainerSpec,
  FileTarget,
  Mount,
  SecretReference,
} from '../../../shared/model/container.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import { invalid } from '../errors.ts';

const MAX_HOSTNAME_LENGTH = 253;
const MAX_FILE_MODE = 0o7777;

export function validateContainer(container: ContainerSpec): void {
  if (container.stopGracePeriodMs !== undefined && !(container.stopGracePeriodMs >= 0)) {
    throw invalid('ContainerSpec: stop-grace-period cannot be negative');
  }
  if ((container.hostname?.length ?? 0) > MAX_HOSTNAME_LENGTH) {
    throw invalid(`ContainerSpec: hostname must be ${MAX_HOSTNAME_LENGTH} characters or fewer`);
  }
  validateMounts(container.mounts);
  const problem = healthcheckProblem(container.healthcheck);
  refuse(problem && `ContainerSpec: ${problem}`);
  validateEnvironment(container.env);
  validateSecretReferences(container.secrets);
  validateConfigReferences(container.configs);
  validateUlimits(container);
}

function validateMounts(mounts: readonly Mount[]): void {
  const targets = new Set<string>();
  for (const mount of mounts) {
    refuse(mountProblem(mount));
    const target = cleanTarget(mount.target);
    if (targets.has(target)) {
      throw invalid(`ContainerSpec: duplicate mount point: ${mount.target}`);
    }
    targets.add(target);
  }
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) {
    throw invalid(problem);
  }
}

function validateEnvironment(env: readonly string[]): void {
  for (const variable of env) {
    if (variable === '' || variable.startsWith('=') || variable.includes('\0')) {
      throw invalid(`ContainerSpec: invalid environment variable: '${variable.replaceAll('\0', '\\0')}'`);
    }
  }
}

function validateSecretReferences(references: readonly SecretReference[]): void {
  const named = references.map(({ secretId, secretName, file }) => ({
    id: secretId,
    name: secretName,
    file,
  }));
  validateReferences('secret', named);
}

function validateConfigReferences(references: readonly ConfigReference[]): void {
  const named = references.map(({ configId, configName, file }) => ({
    id: configId,
    name: configName,
    file,
  }));
  validateReferences('config', named);
}

function validateReferences(
  noun: string,
  references: readonly { readonly id: string; readonly name: string; readonly file: FileTarget }[],
): void {
  const byTarget = new Map<string, string>();
  for (const { id, name, file } of references) {
    if (id === '' || name === '') {
      throw invalid(`malformed ${noun} reference: id and name must be given`);
    }
    if (file.name === '') {
      throw invalid(`malformed file ${noun} reference, invalid target file name provided`);
    }
    if (!Number.isInteger(file.mode) || file.mode < 0 || file.mode > MAX_FILE_MODE) {
      throw invalid(`malformed file ${noun} reference: '${name}' has an invalid mode`);
    }
    const other = byTarget.get(file.name);
    if (other !== undefined) {
      throw invalid(`${noun} references '${other}' and '${name}' have a conflicting target: '${file.name}'`);
    }
    byTarget.set(file.name, name);
  }
}

function validateUlimits(container: ContainerSpec): void {
  for (const { name, soft, hard } of container.ulimits) {
    if (name === '') {
      throw invalid('ContainerSpec: a ulimit must have a name');
    }
    if (hard !== -1 && (soft === -1 || soft > hard)) {
      throw invalid(
        `ContainerSpec: ulimit soft limit must be less than or equal to hard limit: ${soft} > ${hard}`,
      );
    }
  }
  const adjustment = container.oomScoreAdj ?? 0;
  if (adjustment < -1000 || adjustment > 1000) {
    throw invalid(`Invalid value ${adjustment}, range for oom score adj is [-1000, 1000]`);
  }
}
