// Writes the files that this host makes for a container: resolv.conf, hosts, hostname, and its secrets and configs, which
// are on a tmpfs only.
import { writeFileSync } from 'node:fs';
import { chmod, chown, mkdir } from 'node:fs/promises';
import { MS, mount } from '../../kernel/mounts/mount.ts';
import { pageBytes } from '../../kernel/page_size.ts';
import type { DesiredContainer, FilePayload } from '../api.ts';
import { type ContainerFiles, payloadPath, SHM_BYTES } from '../spec/container_mounts.ts';
import { badSpec } from '../errors.ts';
import { writeSmallFile } from '../../kernel/files/small_file.ts';

/** The largest uid or gid that the kernel takes. */
const ID_MAX = 2 ** 31 - 1;

const LOCAL_HOSTS = `127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::\tip6-localnet
ff00::\tip6-mcastprefix
ff02::1\tip6-allnodes
ff02::2\tip6-allrouters
`;

export function containerFiles(runDirectory: string): ContainerFiles {
  return {
    resolvConf: `${runDirectory}/resolv.conf`,
    hosts: `${runDirectory}/hosts`,
    hostname: `${runDirectory}/hostname`,
    shm: `${runDirectory}/shm`,
    payloads: `${runDirectory}/payloads`,
  };
}

export async function writeContainerFiles(desired: DesiredContainer, files: ContainerFiles): Promise<void> {
  if (desired.joined?.networkOf === undefined) {
    // A tmpfs waits for no disk, so a way to another thread and back would cost more than the call.
    writeFileSync(files.resolvConf, desired.resolvConf, { mode: 0o644 });
    writeFileSync(files.hostname, `${desired.hostname}\n`, { mode: 0o644 });
    writeFileSync(files.hosts, hostsFile(desired.hostsLines, desired.spec.hosts), { mode: 0o644 });
  }
  if (desired.host?.ipcMode === 'shareable') {
    await mkdir(files.shm, { recursive: true });
    const options = `mode=1777,size=${desired.host.shmBytes ?? SHM_BYTES}`;
    mount('shm', files.shm, 'tmpfs', MS.NOSUID | MS.NODEV | MS.NOEXEC, options);
  }
  if (desired.secrets.length + desired.configs.length > 0) {
    await writePayloads(desired, files);
  }
}

/** @param ofNetwork files of the container whose network this one shares */
export function withSharedNames(
  files: ContainerFiles,
  ofNetwork: ContainerFiles | undefined,
): ContainerFiles {
  const { resolvConf, hosts, hostname } = ofNetwork ?? files;
  return { ...files, resolvConf, hosts, hostname };
}

/**
 * The text of /etc/hosts.
 * @param own lines with the container's own addresses
 * @param extra lines that the user added
 */
export function hostsFile(own: readonly string[], extra: readonly string[]): string {
  return [LOCAL_HOSTS, ...[...extra, ...own].map((line) => `${line.trim().replace(/\s+/g, '\t')}\n`)].join(
    '',
  );
}

async function writePayloads(desired: DesiredContainer, files: ContainerFiles): Promise<void> {
  const all = [...desired.secrets, ...desired.configs];
  const page = pageBytes();
  // A file takes whole pages, and so does its entry in the directory.
  const bytes = all.reduce((sum, file) => sum + file.data.length + 2 * page, page);
  await mkdir(files.payloads, { recursive: true, mode: 0o700 });
  mount(
    'tmpfs',
    files.payloads,
    'tmpfs',
    MS.NOSUID | MS.NODEV | MS.NOEXEC,
    `size=${bytes},mode=700,nr_inodes=${all.length + 2}`,
  );
  for (const [index, payload] of desired.secrets.entries()) {
    await writePayload(payloadPath(files, 'secret', index), payload);
  }
  for (const [index, payload] of desired.configs.entries()) {
    await writePayload(payloadPath(files, 'config', index), payload);
  }
}

async function writePayload(path: string, { data, target }: FilePayload): Promise<void> {
  await writeSmallFile(path, data, { mode: 0o600 });
  await chown(path, ownerId(target.uid, 'uid'), ownerId(target.gid, 'gid'));
  await chmod(path, target.mode & 0o7777);
}

function ownerId(text: string, what: string): number {
  const value = text === '' ? 0 : /^\d{1,10}$/.test(text) ? Number(text) : -1;
  if (value < 0 || value > ID_MAX) {
    throw badSpec(`invalid ${what} "${text}" of a secret or config: it must be a number`);
  }
  return value;
}
