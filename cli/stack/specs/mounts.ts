// Translates `volumes`, `volumes_from` and `tmpfs` of a service. Pure.
import { posix } from 'node:path';
import {
  archiveTarget,
  FILES_DATA_LABEL,
  FILES_LABEL,
  FILES_ONCE_LABEL,
  PROJECT_PATH_LABEL,
} from '../../../shared/api/shipped_files.ts';
import { TMPFS_LABEL_PREFIX, TMPFS_OPTION } from '../../../shared/api/stack_labels.ts';
import { EXTERNAL_LABEL, replicaVolume } from '../../../shared/api/stack_names.ts';
import { bytesOf } from '../../../shared/formats/amount_text.ts';
import type { FileReference, Mount } from '../../client/types.ts';
import type * as Compose from '../compose/project.ts';
import type { KeyPath } from '../compose/tree.ts';
import { foldersAbove, type OnNode } from '../files/places.ts';
import { type Bind, hasOwnData } from '../files/read_binds.ts';
import { isImageVolume, type Labels, mountsOf, STACK_LABEL, serviceName } from '../model.ts';
import { defined, type Sources, type Subject } from './subject.ts';

export interface Storage {
  readonly mounts: readonly Mount[];
  /** Shipped files and their archives. */
  readonly configs: readonly FileReference[];
  /** For the container. */
  readonly labels: Labels;
  /** By the path in the project. */
  readonly onNodes: Readonly<Record<string, OnNode>>;
}

/** What one target of the container needs. */
interface Part {
  readonly target: string;
  readonly mount?: Mount;
  readonly config?: FileReference | undefined;
  readonly labels?: Labels;
  readonly onNodes?: Storage['onNodes'];
}

export class Mounts {
  private readonly subjects: ReadonlyMap<string, Subject>;
  private readonly stack: string;
  /** By the path of a bound folder: what lies in it and is kept apart. */
  private readonly nested: ReadonlyMap<string, readonly { readonly bind: Bind }[]>;

  constructor({ loaded, files }: Sources, subjects: ReadonlyMap<string, Subject>) {
    this.subjects = subjects;
    this.stack = loaded.project.name;
    const apart = [...files.binds.values()].filter((bind) => hasOwnData(bind) && bind.type !== 'file');
    this.nested = Map.groupBy(
      apart.flatMap((bind) => foldersAbove(bind.path).map((folder) => ({ folder, bind }))),
      ({ folder }) => folder,
    );
  }

  of(subject: Subject): Storage {
    const all = [
      ...[...this.lenders(subject)]
        .reverse()
        .flatMap(([lender, isReadOnly]) => this.partsOf(lender, isReadOnly)),
      ...(subject.service.tmpfs ?? []).map((line, index) => tmpfsPart(subject, line, index)),
    ];
    const parts = [...new Map(all.map((part) => [posix.resolve('/', part.target), part])).values()];
    return {
      mounts: parts.map(({ mount }) => mount).filter((mount) => mount !== undefined),
      configs: [
        ...new Map(parts.flatMap(({ config }) => config ?? []).map((one) => [one.File?.Name, one])).values(),
      ],
      labels: Object.assign({}, ...parts.map(({ labels }) => labels)),
      onNodes: Object.assign({}, ...parts.map(({ onNodes }) => onNodes)),
    };
  }

  /** The service itself and those of `volumes_from`, each with whether it lends read-only. */
  private lenders(subject: Subject): ReadonlyMap<Subject, boolean> {
    // The loop also visits what it adds.
    const found = new Map([[subject, false]]);
    for (const [{ service, refuse }, isReadOnly] of found) {
      for (const [index, entry] of (service.volumes_from ?? []).entries()) {
        const [name = '', mode] = entry.split(':');
        const lender = this.subjects.get(name);
        if (lender === undefined) {
          refuse(
            ['volumes_from', index],
            'only a service of the stack can lend its volumes: use a named volume',
          );
        } else {
          found.set(lender, isReadOnly || mode === 'ro');
        }
      }
    }
    return found;
  }

  /** Later ones win. */
  private partsOf(subject: Subject, isReadOnly: boolean): readonly Part[] {
    const inner: Part[] = [];
    const own = (subject.service.volumes ?? []).map((written, index): Part => {
      const mount = { ...written, read_only: isReadOnly || written.read_only === true };
      const path = ['volumes', index];
      const bind = mount.type === 'bind' ? subject.sources.files.binds.get(mount.source ?? '') : undefined;
      if (bind === undefined) {
        const plain = this.plainMount(subject, mount, path);
        const part = {
          target: mount.target,
          mount: { Target: mount.target, ReadOnly: mount.read_only, ...plain },
        };
        return warnOfLostLabels(subject, mount, part, path);
      }
      const nested = bind.place.kind === 'node' ? [] : (this.nested.get(bind.path) ?? []);
      // A read-only folder cannot get the missing mount point.
      for (const one of nested.filter((each) => !mount.read_only || each.bind.type === 'folder')) {
        const target = posix.join(mount.target, one.bind.path.slice(bind.path.length));
        inner.push(this.boundPart(subject, { ...mount, target }, one.bind, path));
      }
      return warnOfLostLabels(subject, mount, this.boundPart(subject, mount, bind, path), path);
    });
    return [...inner, ...own];
  }

  private plainMount(subject: Subject, mount: Compose.Mount, path: KeyPath): Mount {
    const { type, source = '', tmpfs } = mount;
    if (type === 'volume') {
      return this.volumeMount(subject, mount, path);
    }
    if (type === 'tmpfs') {
      return { Type: 'tmpfs', TmpfsOptions: { SizeBytes: Number(tmpfs?.size ?? 0), Mode: tmpfs?.mode ?? 0 } };
    }
    const { loaded, constraints } = subject.sources;
    const { mode, placement } = subject.service.deploy ?? {};
    // Its author has thought about nodes.
    const isPlaced =
      constraints.length > 0 || Boolean(placement?.constraints?.length) || mode?.startsWith('global');
    if (type !== 'bind') {
      subject.refuse(path, `mounts of type ${type} are not supported`);
    } else if (source.endsWith('/docker.sock') && !isPlaced) {
      subject.warn(
        path,
        'this socket lists the containers of one node. `--constraint node.hostname==NAME` keeps the stack on one',
      );
    } else if (source.startsWith(`${loaded.directory}/`)) {
      subject.warn(path, 'an absolute path means a path of the node. Begin it with ./ to ship the files');
    }
    return bindMount(source, mount);
  }

  private volumeMount(
    subject: Subject,
    { source = '', target, volume }: Compose.Mount,
    path: KeyPath,
  ): Mount {
    const declared = subject.sources.loaded.project.volumes?.[source];
    const { driver, driver_opts: Options, labels, external } = declared ?? {};
    if (declared?.external && !subject.sources.volumes.has(declared.name) && !declared.name.includes('{{')) {
      subject.refuse(
        path,
        `no node has this external volume: run \`skein volume create ${declared.name}\` on one`,
      );
    }
    const stored = subject.sources.stored.get(serviceName(this.stack, subject.key));
    const before =
      stored && mountsOf(stored).find(({ Target, Type }) => Target === target && Type === 'volume');
    if (declared === undefined && before !== undefined && isImageVolume(before)) {
      return { Type: 'volume', Source: before.Source ?? '', VolumeOptions: before.VolumeOptions ?? {} };
    }
    // The leader has named the plugin of an external volume in the spec.
    const named = external && before?.Source === declared?.name ? before?.VolumeOptions : undefined;
    const ofPlugin = named?.Labels?.[EXTERNAL_LABEL] === undefined ? undefined : named;
    const DriverConfig =
      (driver ?? Options) === undefined ? undefined : defined({ Name: driver ?? 'local', Options });
    return {
      Type: 'volume',
      Source: declared?.name ?? this.nameForAnonymous(subject, target, before),
      VolumeOptions: defined({
        NoCopy: volume?.nocopy,
        Subpath: volume?.subpath,
        Labels: external ? ofPlugin?.Labels : { ...labels, ...volume?.labels, [STACK_LABEL]: this.stack },
        DriverConfig: ofPlugin?.DriverConfig ?? DriverConfig,
      }),
    };
  }

  /** Compose keeps an anonymous volume when it replaces the container. The node names one that the docker command has made. */
  private nameForAnonymous({ key, service }: Subject, target: string, before: Mount | undefined): string {
    const isGlobal = service.deploy?.mode?.startsWith('global') === true;
    return before !== undefined && !before.Source ? '' : replicaVolume(this.stack, key, target, isGlobal);
  }

  private boundPart({ sources, refuse }: Subject, mount: Compose.Mount, bind: Bind, path: KeyPath): Part {
    const { target, read_only: ReadOnly = false } = mount;
    const { place, type, content } = bind;
    if (place.kind === 'refused' || (type === 'absent' && mount.bind?.create_host_path === false)) {
      refuse(path, place.kind === 'refused' ? place.reason : `${bind.path} does not exist`);
      return { target };
    }
    if (place.kind === 'node') {
      return {
        target,
        mount: { ...bindMount(place.source, mount), Target: target, ReadOnly },
        onNodes: { [bind.path]: place },
      };
    }
    const { root, volume, subpath } =
      place.kind === 'copy'
        ? { root: bind.path, volume: '', subpath: type === 'file' ? posix.basename(bind.path) : '' }
        : place;
    const cargo = sources.files.cargo.get(root);
    if (cargo?.access !== undefined) {
      return { target, config: { ConfigName: cargo.name, File: { Name: target, ...cargo.access } } };
    }
    // People forget :ro on a file of settings. That must not tie the service to a node.
    const isLoose = place.kind === 'files' && root === bind.path && content === 'settings';
    const inner = sources.files.dataPaths
      .filter((one) => foldersAbove(one).includes(root))
      .map((one) => one.slice(root.length + 1));
    const Labels = defined({
      ...(volume === '' ? {} : mount.volume?.labels),
      [STACK_LABEL]: volume === '' ? undefined : this.stack,
      [PROJECT_PATH_LABEL]: root,
      [FILES_LABEL]: cargo?.name,
      [FILES_ONCE_LABEL]: cargo && place.kind === 'data' ? 'true' : undefined,
      [FILES_DATA_LABEL]: (place.kind === 'files' && inner.join('\n')) || undefined,
      'skein.wait-for-data': isLoose ? 'false' : undefined,
    });
    const VolumeOptions = { NoCopy: place.kind !== 'data' || cargo !== undefined, Subpath: subpath, Labels };
    return {
      target,
      mount: { Type: 'volume', Source: volume, Target: target, ReadOnly, VolumeOptions },
      config:
        cargo?.form === 'config'
          ? {
              ConfigName: cargo.name,
              File: { Name: archiveTarget(cargo.name), UID: '0', GID: '0', Mode: 0o400 },
            }
          : undefined,
    };
  }
}

/** @returns the part */
function warnOfLostLabels({ warn }: Subject, { volume }: Compose.Mount, part: Part, path: KeyPath): Part {
  const kept = part.mount?.VolumeOptions?.Labels ?? {};
  const lost = Object.keys(volume?.labels ?? {}).find((key) => !Object.hasOwn(kept, key));
  if (lost !== undefined) {
    warn(path, `the label ${lost} is ignored, because this mount is no volume that the stack makes`);
  }
  return part;
}

function bindMount(Source: string, { bind = {} }: Compose.Mount): Mount {
  const BindOptions = defined({
    // A folder in the place of a socket would keep its server from starting.
    CreateMountpoint: bind.create_host_path !== false && !Source.endsWith('.sock'),
    Propagation: bind.propagation,
    NonRecursive: bind.recursive === 'disabled',
    ReadOnlyNonRecursive: bind.recursive === 'writable',
    ReadOnlyForceRecursive: bind.recursive === 'readonly',
  });
  return { Type: 'bind', Source, BindOptions };
}

function tmpfsPart({ refuse }: Subject, line: string, index: number): Part {
  const [target = '', text = ''] = line.split(/:(.*)/);
  const TmpfsOptions = { SizeBytes: 0, Mode: 0 };
  const options = text.split(',');
  const further = options.filter((option) => TMPFS_OPTION.test(option));
  for (const option of options.filter((one) => !further.includes(one))) {
    const [size, mode] = [
      bytesOf(/^size=(.*)/.exec(option)?.[1] ?? ''),
      /^mode=([0-7]{1,5})$/.exec(option)?.[1],
    ];
    if (size !== undefined) {
      TmpfsOptions.SizeBytes = size;
    } else if (mode !== undefined) {
      TmpfsOptions.Mode = Number.parseInt(mode, 8);
    } else if (!/^(?:|r[ow]|no(?:exec|suid|dev)|defaults)$/.test(option)) {
      refuse(['tmpfs', index], `services do not take the tmpfs option ${option}`);
    }
  }
  return {
    target,
    mount: { Type: 'tmpfs', Target: target, ReadOnly: options.includes('ro'), TmpfsOptions },
    labels: further.length === 0 ? {} : { [TMPFS_LABEL_PREFIX + target]: further.join(',') },
  };
}
