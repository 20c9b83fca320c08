// The releases of a stack. A config stands beside each, with the specs as JSON in gzip. Secrets are in it only by name.
import { gunzipSync, gzipSync } from 'node:zlib';
import { HIDDEN } from '../../shared/api/access.ts';
import {
  RELEASE_AUTHOR_LABEL,
  RELEASE_CAUSE_LABEL,
  RELEASE_CHANGES_LABEL,
  RELEASE_COMMIT_LABEL,
  RELEASE_LABEL,
  RELEASE_MODIFIED_LABEL,
  RELEASE_STATE_LABEL,
  RELEASE_STATES,
  type ReleaseSummary,
} from '../../shared/api/stack_history.ts';
import { STOPPED_LABEL } from '../../shared/api/stack_labels.ts';
import type { Client } from '../client/client.ts';
import type { DataObject, ServiceSpec } from '../client/types.ts';
import { CliError } from '../errors.ts';
import { ownImages } from './images.ts';
import { IMAGE_ID_LABEL, isStopped, STACK_LABEL, type StackSpecs, without } from './model.ts';
import { ofStack, stackPath, unlessOlder } from './read_cluster.ts';

const MAX_SPECS_BYTES = 256 * 1024 * 1024;

export interface Release extends ReleaseSummary {
  readonly config: DataObject;
}

/** Newest first. */
export function releasesAmong(configs: readonly DataObject[]): readonly Release[] {
  return configs
    .map((config) => {
      const labels = config.Spec.Labels ?? {};
      return {
        ID: config.ID,
        Release: Number(labels[RELEASE_LABEL]),
        CreatedAt: config.CreatedAt ?? '',
        State: RELEASE_STATES.find((state) => state === labels[RELEASE_STATE_LABEL]) ?? 'interrupted',
        Cause: labels[RELEASE_CAUSE_LABEL] ?? '',
        Changes: labels[RELEASE_CHANGES_LABEL] ?? '',
        Author: labels[RELEASE_AUTHOR_LABEL] ?? '',
        Commit: labels[RELEASE_COMMIT_LABEL] ?? '',
        Modified: labels[RELEASE_MODIFIED_LABEL] === 'true',
        OperationID: '',
        config,
      };
    })
    .filter(({ Release }) => Release > 0)
    .sort((a, b) => b.Release - a.Release);
}

export async function readReleases(api: Client, stack: string): Promise<readonly Release[]> {
  return releasesAmong(await api.get('/configs', ofStack(stack, { label: [RELEASE_LABEL] })));
}

/** Without the specs, whose environment may have passwords. */
export async function readHistory(api: Client, stack: string): Promise<readonly ReleaseSummary[]> {
  const listed = await api.get<readonly ReleaseSummary[]>(`${stackPath(stack)}/releases`).catch(unlessOlder);
  return listed ?? (await readReleases(api, stack)).map(({ config: _, ...summary }) => summary);
}

/** In base64. */
export function packedSpecs({ services, networks }: StackSpecs): string {
  // A rollback must not stop a service that was stopped at the time.
  const specs = services.map((spec) =>
    isStopped(spec) ? { ...spec, Labels: without(spec.Labels, STOPPED_LABEL) } : spec,
  );
  return gzipSync(JSON.stringify({ services: specs, networks })).toString('base64');
}

/** The images that no registry has, each behind the name of its service. */
export function imageLines(services: readonly ServiceSpec[]): readonly string[] {
  return services.flatMap((spec) =>
    ownImages(spec)
      .concat(spec.Labels?.[IMAGE_ID_LABEL] ?? [])
      .map((image) => `${spec.Name} ${image}`),
  );
}

export function specsOf({ config: { Spec } }: Release): StackSpecs {
  if (Spec.Data === Buffer.from(HIDDEN).toString('base64')) {
    const stack = Spec.Labels?.[STACK_LABEL];
    throw new CliError(
      `the releases of stack ${stack} are hidden from your grant: this needs the role deploy for it`,
    );
  }
  try {
    const packed = Buffer.from(Spec.Data ?? '', 'base64');
    return JSON.parse(gunzipSync(packed, { maxOutputLength: MAX_SPECS_BYTES }).toString());
  } catch (error) {
    throw new CliError(
      `the record of a release is damaged: remove it with \`skein config rm ${Spec.Name}\``,
      {
        cause: error,
      },
    );
  }
}
