// The config `STACK.release.N` that stands beside each release. Its data are the release's specs. Its labels repeat the
// release, because the command of 1.1.0 knows only these configs. That command also still makes them, without a release.
import {
  RELEASE_AUTHOR_LABEL,
  RELEASE_CAUSE_LABEL,
  RELEASE_CHANGES_LABEL,
  RELEASE_COMMIT_LABEL,
  RELEASE_FOLDER_LABEL,
  RELEASE_IMAGES_LABEL,
  RELEASE_LABEL,
  RELEASE_MODIFIED_LABEL,
  RELEASE_REPOSITORY_LABEL,
  RELEASE_STATE_LABEL,
  RELEASE_STATES,
} from '../../shared/api/stack_history.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { type Id, labelValue } from '../../shared/model/meta.ts';
import type { Config, ConfigSpec } from '../../shared/model/secret.ts';
import type { Release } from '../../shared/model/stack.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';

export function configSpecOf(release: Release, specs: Uint8Array): ConfigSpec {
  const { origin } = release;
  const optional = {
    [RELEASE_AUTHOR_LABEL]: release.author,
    [RELEASE_FOLDER_LABEL]: origin.folder,
    [RELEASE_REPOSITORY_LABEL]: origin.repository,
    [RELEASE_COMMIT_LABEL]: origin.commit,
    [RELEASE_MODIFIED_LABEL]: origin.isModified ? 'true' : '',
    [RELEASE_IMAGES_LABEL]: release.images.join('\n'),
  };
  return {
    name: `${release.stack}.release.${release.number}`,
    labels: {
      ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== '')),
      [STACK_LABEL]: release.stack,
      [RELEASE_LABEL]: String(release.number),
      [RELEASE_STATE_LABEL]: release.state,
      [RELEASE_CAUSE_LABEL]: release.cause,
      [RELEASE_CHANGES_LABEL]: release.changes,
    },
    data: specs,
  };
}

/** Undefined for any other config. */
export function releaseOf(view: ReadView, { id, meta, spec, versionOf }: Config): Release | undefined {
  const stored = view.get('release', id);
  const label = (name: string) => labelValue(spec.labels, name);
  const isRecord = /^[1-9]\d{0,8}$/.test(label(RELEASE_LABEL)) && label(STACK_LABEL) !== '';
  if (stored !== undefined || !isRecord || versionOf !== undefined) {
    return stored;
  }
  return {
    id,
    meta,
    stack: label(STACK_LABEL),
    number: Number(label(RELEASE_LABEL)),
    state: RELEASE_STATES.find((state) => state === label(RELEASE_STATE_LABEL)) ?? 'interrupted',
    cause: label(RELEASE_CAUSE_LABEL),
    changes: label(RELEASE_CHANGES_LABEL),
    author: '',
    origin: {
      folder: label(RELEASE_FOLDER_LABEL),
      repository: label(RELEASE_REPOSITORY_LABEL),
      commit: '',
      isModified: false,
    },
    images: label(RELEASE_IMAGES_LABEL).split('\n').filter(Boolean),
    operationId: '',
  };
}

/** Of all stacks, newest first. */
export function allReleases(view: ReadView): readonly Release[] {
  return [...view.all('config')]
    .map((config) => releaseOf(view, config))
    .filter((release) => release !== undefined)
    .sort((a, b) => b.number - a.number);
}

/** Newest first. */
export function releasesOf(view: ReadView, stack: string): readonly Release[] {
  return allReleases(view).filter((release) => release.stack === stack);
}

/** Does nothing if the release is gone. */
export function setReleaseState(tx: WriteTransaction, id: Id, state: Release['state']): void {
  const release = tx.get('release', id);
  if (release !== undefined) {
    tx.update('release', { ...release, state });
  }
  const config = tx.get('config', id);
  if (config !== undefined) {
    const labels = { ...config.spec.labels, [RELEASE_STATE_LABEL]: state };
    tx.update('config', { ...config, spec: { ...config.spec, labels } });
  }
}
