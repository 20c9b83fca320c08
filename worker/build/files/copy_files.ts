// Copies files from one root to another for COPY and ADD, and unpacks archives. Links are followed as the programs in each root
// see them, so nothing is read or written outside.
import { createHash, type Hash } from 'node:crypto';
import { closeSync, constants, fstatSync } from 'node:fs';
import { posix } from 'node:path';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { bytesOf, readable } from '../../../shared/file_tree/names.ts';
import { type Owner, TreeWriter } from '../../../shared/file_tree/tree_writer.ts';
import { hasWildcard } from '../../../shared/formats/glob.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import { findFile, readAccounts } from '../../container_files/find_file.ts';
import { DiskSpace } from '../../image/disk_space.ts';
import { resolveUser } from '../../runtime/spec/accounts.ts';
import { type Archive, isArchive, readArchive, unpack } from './archives.ts';
import type { Copied, CopyJob, FileSource, TreeJob } from './job.ts';
import { type Changes, changed, chosenFiles, packFile, packTree } from './pack_sources.ts';
import { followed, isDirectoryAt, isThere, namesAt, withFile, withRoot } from './roots.ts';
import { bytePath, Choice, sourcePaths } from './source_paths.ts';

const SET_GROUP_ID = 0o2000;

/** @throws SkeinError `copy-source-missing`, `copy-target` */
export function copyFiles(job: CopyJob): Promise<Copied> {
  return withRoot(job.root, (root) => new Copying(root, job).run());
}

class Copying {
  private readonly root: number;
  private readonly job: CopyJob;
  private readonly to: string;
  private readonly space: DiskSpace;
  private readonly hash: Hash | undefined;
  private readonly warnings = new Set<string>();
  private readonly changes: Required<Changes>;
  private hasWrittenFile = false;
  private layer: TreeJob | undefined;

  constructor(root: number, job: CopyJob) {
    this.root = root;
    this.job = job;
    this.to = followed(root, bytePath(job.to));
    this.space = new DiskSpace(job.root);
    this.hash = job.needsDigest === true ? createHash('sha256') : undefined;
    this.changes = { mode: job.mode, owner: job.owner === undefined ? undefined : this.ownerOf(job.owner) };
  }

  async run(): Promise<Copied> {
    const { sources } = this.job;
    if (sources.length === 0) {
      await this.makeDirectory(this.to);
    }
    for (const source of sources) {
      await (source.kind === 'text'
        ? this.copyFile(bytePath(source.name), (name) => oneEntry('file', name, this.changes, source.text))
        : withRoot(source.root, (from) => this.copySource(source, from)));
    }
    return {
      digest: this.hash?.digest('hex') ?? '',
      warnings: [...this.warnings],
      ...(this.layer !== undefined && { layer: this.layer }),
    };
  }

  private async copySource(source: FileSource, from: number): Promise<void> {
    const paths = pathsOf(source, from);
    const choice = new Choice(source);
    for (const path of paths) {
      if (isDirectoryAt(from, path)) {
        await this.copyTree(source, from, path, paths.length === 1 && this.job.sources.length === 1);
      } else if (choice.takes(posix.basename(path))) {
        // A link that leads nowhere is copied itself.
        const file = isThere(from, path) ? followed(from, path) : path;
        await (source.unpacks && (await isArchive(from, file))
          ? this.unpackArchive(readArchive(from, file))
          : this.copyFile(path, (name) => packFile(from, file, name, this.changes)));
      }
    }
  }

  private async copyFile(path: string, pack: (name: string) => Archive): Promise<void> {
    const { root, job, to } = this;
    const isDirectory = job.to.endsWith('/') || isDirectoryAt(root, to);
    if (!isDirectory && this.hasWrittenFile) {
      this.warnings.add(
        `Several files were copied to ${job.to}, and the last one stays. End a directory with a /`,
      );
    }
    this.hasWrittenFile = true;
    const target = isDirectory ? posix.join(to, posix.basename(path)) : to;
    await this.makeDirectory(posix.dirname(target));
    this.requireKind(target, false);
    await this.write(pack(posix.basename(target)), posix.dirname(target));
  }

  private async copyTree(source: FileSource, from: number, path: string, isAlone: boolean): Promise<void> {
    const { root, job, to, changes, hash } = this;
    const choice = new Choice(source);
    await this.makeDirectory(to);
    if (namesAt(root, to).length > 0) {
      for (const file of chosenFiles(from, path, choice, (below) => isThere(root, `${to}/${below}`))) {
        this.requireKind(posix.join(to, file.path), file.status.isDirectory());
      }
    }
    const archive = packTree(from, path, choice, changes);
    if (!isAlone || job.isForLayer !== true) {
      await this.write(archive, to);
      return;
    }
    this.layer = { kind: 'tree', source, from: path, root: job.root, to, ...changes };
    if (hash !== undefined) {
      await unpack(archive, { hash });
    }
  }

  /** The destination is the root for the links of an archive. Its modes stay, also with `--chmod`. */
  private async unpackArchive(archive: Archive): Promise<void> {
    await this.makeDirectory(this.to);
    const directory = findFile(this.root, this.to, '', 0);
    try {
      const writer = new TreeWriter(directory, '/', {
        keepsKinds: false,
        owner: this.changes.owner ?? 'archive',
      });
      await unpack(archive, { writer, space: this.space, hash: this.hash });
    } finally {
      closeSync(directory);
    }
  }

  /** Otherwise the image would lose what is in the directory, or behind the link. */
  private requireKind(path: string, isDirectory: boolean): void {
    if (
      withFile(this.root, path, constants.O_NOFOLLOW, (file) => fstatSync(file).isDirectory()) ===
      !isDirectory
    ) {
      const problem = isDirectory
        ? `cannot make the directory ${readable(path)}: the image has a file or link there`
        : `cannot write the file ${readable(path)}: the image has a directory there`;
      throw new SkeinError(
        'invalid',
        'copy-target',
        `${problem}. Remove that first, or copy to another path`,
      );
    }
  }

  /** New directories belong to the owner of the files. @param path without links */
  private async makeDirectory(path: string): Promise<void> {
    if (!isDirectoryAt(this.root, path)) {
      this.requireKind(path, true);
      const parent = posix.dirname(path);
      await this.makeDirectory(parent);
      // As mkdir(2) does below a directory with the set-group-id bit.
      const { mode = 0, gid = 0 } = withFile(this.root, parent, 0, (file) => fstatSync(file)) ?? {};
      const { owner } = this.changes;
      const changes = mode & SET_GROUP_ID ? { mode: 'g+s', owner: owner ?? { uid: 0, gid } } : { owner };
      await this.write(oneEntry('directory', posix.basename(path), changes), parent);
    }
  }

  private write(archive: Archive, base: string): Promise<void> {
    const writer = new TreeWriter(this.root, base, { keepsKinds: false, owner: 'archive' });
    return unpack(archive, { writer, space: this.space, hash: this.hash?.update(base) });
  }

  /** As in BuildKit, a number alone is the group too, and a name that the image lacks is no error. */
  private ownerOf(text: string): Owner {
    const accounts = [readAccounts(this.root, '/etc/passwd'), readAccounts(this.root, '/etc/group')] as const;
    const find = (asked: string, what: string): Owner | undefined => {
      try {
        return resolveUser(asked, [], ...accounts);
      } catch (error) {
        if (!(error instanceof SkeinError)) {
          throw error;
        }
        this.warnings.add(`The image has no ${what}, so the files do not get this owner`);
        return undefined;
      }
    };
    const [user = '', group = ''] = text.split(':');
    const { uid = 0, gid = 0 } = find(/^\d+$/.test(user) ? `${user}:${user}` : user, `user ${user}`) ?? {};
    return { uid, gid: group === '' ? gid : (find(`0:${group}`, `group ${group}`)?.gid ?? gid) };
  }
}

/** A pattern may name nothing, because `COPY yarn.lock* .` is how people copy a file that may be missing. */
function pathsOf({ pattern, only }: FileSource, root: number): readonly string[] {
  const whole = posix.join(pattern, only ?? '.');
  if (!hasWildcard(whole) && !isThere(root, bytePath(whole), only === undefined ? 0 : constants.O_NOFOLLOW)) {
    throw new SkeinError('invalid', 'copy-source-missing', `COPY failed: stat ${whole}: file does not exist`);
  }
  return sourcePaths(pattern, (path) => namesAt(root, path)).filter((path) =>
    isThere(root, path, constants.O_NOFOLLOW),
  );
}

function oneEntry(type: 'file' | 'directory', name: string, changes: Changes, text = ''): Archive {
  const data = Buffer.from(text);
  const modified = { seconds: Math.floor(systemClock.now() / 1000), nanoseconds: 0 };
  const entry = tarEntry({ type, name: bytesOf(name), size: data.length, modified });
  return [writeHeader(changed(entry, changes)), data, padding(data.length), ARCHIVE_END];
}
