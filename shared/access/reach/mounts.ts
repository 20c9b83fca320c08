// What a mount or a volume reaches outside its stack. Pure.
import {
  carrierName,
  FILES_DATA_LABEL,
  FILES_IMAGE_LABEL,
  FILES_LABEL,
  FILES_ONCE_LABEL,
  FILES_REMOVE_LABEL,
  PROJECT_PATH_LABEL,
} from '../../api/shipped_files.ts';
import { EXTERNAL_LABEL, IMAGE_VOLUME_LABEL } from '../../api/stack_names.ts';
import { subpathProblem } from '../../container/mounts.ts';
import type { Mount } from '../../model/container.ts';
import { STACK_LABEL } from '../../model/dependency.ts';
import type { Labels } from '../../model/meta.ts';
import { BACKUP_LABEL, DUMP_LABEL, EXCLUDE_LABEL } from '../../model/volumes/backup.ts';
import { MIRROR_LABEL } from '../../model/volumes/mirror.ts';
import { SHARED_WRITES_LABEL, WAIT_LABEL } from '../../model/volumes/volume.ts';
import {
  LOCAL_DRIVER,
  planOf,
  serverOf,
  type VolumeFileSystem,
  type VolumeOptions,
} from '../../model/volumes/volume_options.ts';
import { cleanTarget } from '../../mount_target.ts';
import {
  allHarmless,
  byFields,
  byLabels,
  harmless,
  isOwnName,
  judgedAbove,
  namesOwnStack,
  type Reach,
  type Rule,
  type Scope,
  stackOf,
} from './reach.ts';

/** The cluster chooses their values, and none has a slash or a comma. */
const PLAIN_PLACEHOLDER = /\{\{ *\.(?:Task\.(?:Slot|ID)|Service\.ID|Node\.(?:ID|Hostname)) *\}\}/g;
/** Many files bind these by habit, and they tell only the time zone. */
const TIME_ZONE = ['/etc/localtime', '/etc/timezone'];
/** Options of a share that name a server, a path or a file of the host. */
const NAMING_OPTION = /^(?:(?:mount)?addr|ip|mounthost|unc|path|target|prefixpath|source|cred\w*)=/;

/** Of a volume, a service or a container. They say how to treat the stack's own data. */
export const DATA_LABELS = allHarmless(
  WAIT_LABEL,
  SHARED_WRITES_LABEL,
  BACKUP_LABEL,
  DUMP_LABEL,
  EXCLUDE_LABEL,
);

export interface VolumeRequest {
  /** Empty for an anonymous volume. */
  readonly name: string;
  readonly driver: string;
  readonly options: VolumeOptions;
  readonly labels: Labels;
}

const volumeLabelsReach = byLabels({
  ...DATA_LABELS,
  ...allHarmless(FILES_LABEL, FILES_ONCE_LABEL, FILES_DATA_LABEL, FILES_REMOVE_LABEL, PROJECT_PATH_LABEL),
  ...allHarmless(IMAGE_VOLUME_LABEL, EXTERNAL_LABEL, MIRROR_LABEL),
  [STACK_LABEL]: namesOwnStack,
  [FILES_IMAGE_LABEL]: (image) =>
    image.startsWith(carrierName('')) && !image.includes('{{')
      ? []
      : [{ text: `takes files from the image ${image}` }],
});

export const volumeReach: Rule<VolumeRequest> = byFields<VolumeRequest>({
  name: volumeNameReach,
  driver: (driver) =>
    ['', LOCAL_DRIVER].includes(driver) ? [] : [{ text: `uses the volume driver ${driver}` }],
  options: optionsReach,
  labels: volumeLabelsReach,
});

type VolumePart = NonNullable<Mount['volume']>;

const fieldsReach = byFields<Mount>({
  type: judgedAbove,
  source: judgedAbove,
  readOnly: judgedAbove,
  target: harmless,
  consistency: harmless,
  bind: byFields<NonNullable<Mount['bind']>>({
    propagation: judgedAbove,
    readOnlyNonRecursive: judgedAbove,
    nonRecursive: harmless,
    createMountpoint: harmless,
    readOnlyForceRecursive: harmless,
  }),
  volume: byFields<VolumePart>({
    noCopy: harmless,
    labels: judgedAbove,
    driver: byFields<NonNullable<VolumePart['driver']>>({ name: judgedAbove, options: judgedAbove }),
    subpath: (subpath) =>
      subpathProblem(subpath) === undefined ? [] : [{ text: `has the subpath ${subpath}` }],
  }),
  tmpfs: byFields<NonNullable<Mount['tmpfs']>>({ sizeBytes: harmless, mode: harmless }),
});

export const mountReach: Rule<Mount> = (mount, scope) => [
  ...fieldsReach(mount, scope),
  ...sourceReach(mount, scope),
];

function sourceReach({ type, source, readOnly, bind, volume }: Mount, scope: Scope): readonly Reach[] {
  switch (type) {
    case 'tmpfs':
      return [];
    case 'bind': {
      const isReadOnly = readOnly && !bind?.readOnlyNonRecursive && !bind?.propagation?.endsWith('shared');
      return isReadOnly && TIME_ZONE.includes(source) ? [] : pathReach(source, isReadOnly, scope);
    }
    case 'volume': {
      const { name: driver = '', options = {} } = volume?.driver ?? {};
      return volumeReach({ name: source, driver, options, labels: volume?.labels ?? {} }, scope);
    }
  }
}

/** The text with the service's name filled in. Undefined if a placeholder could become any text. */
export function settled(text: string, serviceName: string): string | undefined {
  const named = text
    .replace(/\{\{ *\.Service\.Name *\}\}/g, () => serviceName)
    .replace(/\{\{ *\.Task\.Name *\}\}/g, () => `${serviceName}.{{.Task.Slot}}.{{.Task.ID}}`);
  return named.replace(PLAIN_PLACEHOLDER, 'x').includes('{{') ? undefined : named;
}

/** Matches all that a settled text can become. */
export function patternOf(text: string): RegExp {
  const parts = text.split(PLAIN_PLACEHOLDER).map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join('[^_]+')}$`);
}

function openTemplate(text: string): readonly Reach[] {
  return [{ text: `has the template ${text} in a mount, which could name anything` }];
}

export function pathReach(written: string, isReadOnly: boolean, scope: Scope): readonly Reach[] {
  const path = settled(written, scope.name);
  if (path === undefined) {
    return openTemplate(written);
  }
  // After a link, `..` leads elsewhere than the text says.
  if (!path.startsWith('/') || path.split('/').includes('..') || path.includes('*')) {
    return [{ text: `binds ${path}, which is no plain absolute path` }];
  }
  const value = cleanTarget(path);
  return [{ text: `binds ${value}`, kind: isReadOnly ? 'bind-ro' : 'bind', value }];
}

function volumeNameReach(written: string, scope: Scope): readonly Reach[] {
  const name = settled(written, scope.name);
  if (name === undefined) {
    return openTemplate(written);
  }
  if (name === '') {
    return [];
  }
  const known = scope.surroundings.mounts(name.includes('{{') ? patternOf(name) : name);
  // Two stacks can make one name, and then the one that has labelled the volume owns it.
  const owners = known
    .map(({ volume }) => stackOf({ labels: volume?.labels ?? {} }))
    .filter((stack) => name.startsWith(`${stack}_`) || (stack !== '' && name.includes('{{')));
  const isOwn =
    owners.every(scope.isOwn) &&
    (owners.some((stack) => name.startsWith(`${stack}_`)) || isOwnName(name, scope));
  return [
    ...(isOwn ? [] : [{ text: `uses the volume ${name}`, kind: 'volume', value: name } as const]),
    // A volume keeps the options with which another service has made it.
    ...(isOwn ? known.flatMap(({ volume }) => optionsReach(volume?.driver?.options ?? {}, scope)) : []),
  ];
}

function optionsReach(options: VolumeOptions, scope: Scope): readonly Reach[] {
  const { type = '', device = '', o = '' } = options;
  // The options may hold a password, so no text quotes them.
  if (type.includes('{{') || settled(o, scope.name) === undefined) {
    return [{ text: 'has a template in the options of a volume, which could name anything' }];
  }
  const { fileSystem } = planOf({ options });
  if (fileSystem === undefined || fileSystem.type === 'tmpfs') {
    return [];
  }
  if (fileSystem.type === 'bind') {
    const { flags } = fileSystem;
    return pathReach(
      device,
      flags.includes('ro') && !flags.includes('rw') && !flags.includes('rbind'),
      scope,
    );
  }
  const share = shareOf(fileSystem);
  const value = share === undefined ? undefined : settled(share, scope.name);
  return value === undefined
    ? [{ text: `mounts a file system of type ${type}`, kind: 'filesystem', value: type }]
    : [{ text: `mounts the share ${value}`, kind: 'share', value }];
}

/** `SERVER:/PATH`. Undefined unless the options name exactly one place on a server. */
function shareOf(fileSystem: VolumeFileSystem): string | undefined {
  const server = serverOf(fileSystem);
  const [naming = 'addr=', ...more] = fileSystem.data.filter((option) => NAMING_OPTION.test(option));
  const path = /^(?:\/\/[^/]+|[^/]*:)(\/[^\\*]*)$/.exec(fileSystem.device)?.[1];
  const isPlain = more.length === 0 && /^(?:addr|ip)=/.test(naming) && !path?.split('/').includes('..');
  return server === undefined || path === undefined || !isPlain ? undefined : `${server}:${path}`;
}
