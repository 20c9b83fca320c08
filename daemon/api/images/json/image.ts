// Images in the Engine API's JSON.
import type { HistoryStep, LocalImage } from '../../../../worker/image/api.ts';
import { compact, listOrNothing, nanoseconds, textOrNothing, timestamp } from '../../fields.ts';

/** @param sharedBytes -1 for not computed, as in Docker */
export function writeImageSummary(image: LocalImage, sharedBytes = -1): Record<string, unknown> {
  return {
    Id: image.id,
    ParentId: '',
    RepoTags: image.repoTags,
    RepoDigests: image.repoDigests,
    Created: Math.floor(image.createdAt / 1000),
    Size: image.sizeBytes,
    SharedSize: sharedBytes,
    VirtualSize: image.sizeBytes,
    Labels: image.config.labels,
    Containers: -1,
  };
}

/** Clients before API 1.43 take the first name of an image without a look. */
export function withNoneNames(summary: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const hasNames = [summary['RepoTags'], summary['RepoDigests']].some(
    (names) => Array.isArray(names) && names.length > 0,
  );
  return hasNames ? summary : { ...summary, RepoTags: ['<none>:<none>'], RepoDigests: ['<none>@<none>'] };
}

export function writeImage(image: LocalImage): Record<string, unknown> {
  const { config } = image;
  return {
    Id: image.id,
    RepoTags: image.repoTags,
    RepoDigests: image.repoDigests,
    Parent: '',
    Comment: image.comment ?? '',
    Created: timestamp(image.createdAt),
    DockerVersion: '',
    Author: image.author ?? '',
    Architecture: image.architecture,
    ...(image.variant !== undefined && { Variant: image.variant }),
    Os: image.os,
    Size: image.sizeBytes,
    VirtualSize: image.sizeBytes,
    GraphDriver: { Name: 'overlay2', Data: {} },
    RootFS: { Type: 'layers', Layers: image.diffIds },
    Metadata: { LastTagTime: timestamp(image.createdAt) },
    Config: compact({
      User: config.user,
      ExposedPorts: asSet(config.exposedPorts),
      Env: config.env,
      Cmd: listOrNothing(config.cmd) ?? null,
      Healthcheck:
        config.healthcheck &&
        compact({
          Test: config.healthcheck.test,
          Interval: nanoseconds(config.healthcheck.intervalMs),
          Timeout: nanoseconds(config.healthcheck.timeoutMs),
          StartPeriod: nanoseconds(config.healthcheck.startPeriodMs),
          StartInterval: nanoseconds(config.healthcheck.startIntervalMs ?? 0) || undefined,
          Retries: config.healthcheck.retries,
        }),
      Volumes: asSet(config.volumes) ?? null,
      WorkingDir: config.workingDir,
      Entrypoint: listOrNothing(config.entrypoint) ?? null,
      Labels: config.labels,
      StopSignal: textOrNothing(config.stopSignal),
      OnBuild: config.onBuild ?? null,
      Shell: config.shell,
    }),
  };
}

export function writeHistory(steps: readonly HistoryStep[]): unknown {
  return steps.map((step) => ({
    Id: step.id,
    Created: Math.floor(step.createdAt / 1000),
    CreatedBy: step.createdBy,
    Tags: step.tags.length > 0 ? step.tags : null,
    Size: step.sizeBytes,
    Comment: step.comment,
  }));
}

/** What a removal or a prune took away. */
export function writeRemoved(removed: {
  readonly untagged: readonly string[];
  readonly deleted: readonly string[];
}): readonly Record<string, string>[] {
  return [
    ...removed.untagged.map((name) => ({ Untagged: name })),
    ...removed.deleted.map((id) => ({ Deleted: id })),
  ];
}

function asSet(names: readonly string[]): Record<string, unknown> | undefined {
  return names.length === 0 ? undefined : Object.fromEntries(names.map((name) => [name, {}]));
}
