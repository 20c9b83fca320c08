// The releases of a stack. Each is a config whose data has the specs, as JSON in gzip. Secrets are in it only by name.
import { gunzipSync, gzipSync } from 'node:zlib';
import {
  RELEASE_CAUSE_LABEL,
  RELEASE_CHANGES_LABEL,
  RELEASE_IMAGES_LABEL,
  RELEASE_LABEL,
  RELEASE_STATE_LABEL,
  RELEASE_STATES,
  type ReleaseSummary,
} from '../../shared/api/stack_history.ts';
import { STOPPED_LABEL } from '../../shared/api/stack_labels.ts';
import { truncateText } from '../../shared/formats/units.ts';
import type { Client } from '../client/client.ts';
import type { DataObject } from '../client/types.ts';
import { CliError } from '../errors.ts';
import { ownImages } from './images.ts';
import { IMAGE_ID_LABEL, isStopped, type Labels, STACK_LABEL, type StackSpecs, without } from './model.ts';
import { ofStack } from './read_cluster.ts';

const MAX_CHANGES_LENGTH = 1_000;
const MAX_SPECS_BYTES = 256 * 1024 * 1024;

export interface Release extends ReleaseSummary {
  readonly config: DataObject;
}

export type NewRelease = Omit<ReleaseSummary, 'ID' | 'CreatedAt'> & {
  /** From `readOrigin`. */
  readonly origin?: Labels | undefined;
};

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
  return (await readReleases(api, stack)).map(({ config: _, ...summary }) => summary);
}

/** A rollback returns to such a release. */
export function isGood({ State }: Release): boolean {
  return State === 'deployed' || State === 'detached' || State === 'found';
}

export function releaseConfig(
  stack: string,
  release: NewRelease,
  { services, networks }: StackSpecs,
): DataObject['Spec'] {
  // A rollback must not stop a service that was stopped at the time.
  const specs = services.map((spec) =>
    isStopped(spec) ? { ...spec, Labels: without(spec.Labels, STOPPED_LABEL) } : spec,
  );
  const images = services.flatMap((spec) =>
    ownImages(spec)
      .concat(spec.Labels?.[IMAGE_ID_LABEL] ?? [])
      .map((image) => `${spec.Name} ${image}`),
  );
  return {
    Name: `${stack}.release.${release.Release}`,
    Labels: {
      ...release.origin,
      ...(images.length > 0 && { [RELEASE_IMAGES_LABEL]: images.join('\n') }),
      [STACK_LABEL]: stack,
      [RELEASE_LABEL]: String(release.Release),
      [RELEASE_STATE_LABEL]: release.State,
      [RELEASE_CAUSE_LABEL]: release.Cause,
      [RELEASE_CHANGES_LABEL]: truncateText(release.Changes, MAX_CHANGES_LENGTH),
    },
    Data: gzipSync(JSON.stringify({ services: specs, networks })).toString('base64'),
  };
}

export function specsOf({ config: { Spec } }: Release): StackSpecs {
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
