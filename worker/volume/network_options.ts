// Completes the options of a file system on a server, as the helpers of mount(8) do. The kernel needs the server's address,
// because it cannot resolve names, and the version of NFS.
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { hasNfsVersion, serverOf, type VolumeFileSystem } from '../../shared/model/volumes/volume_options.ts';

/** The option for the server's address. */
const ADDRESS_OPTION: Readonly<Record<string, string>> = {
  nfs: 'addr',
  nfs4: 'addr',
  cifs: 'ip',
  smb3: 'ip',
};
const ADDRESS = /^(?:addr|ip)=/;
/** The defaults of mount(2), which Docker's volumes have too. */
const DEFAULT_VERSION: Readonly<Record<string, string>> = { nfs: '3', nfs4: '4' };

export interface Completed {
  readonly fileSystem: VolumeFileSystem;
  /** The server's address. Empty if there is no server. */
  readonly address: string;
}

export async function completed(fileSystem: VolumeFileSystem): Promise<Completed> {
  const { type, data } = fileSystem;
  const option = ADDRESS_OPTION[type];
  const server = serverOf(fileSystem);
  if (option === undefined || server === undefined) {
    return { fileSystem, address: '' };
  }
  const address = isIP(server) === 0 ? (await lookup(server)).address : server;
  const version = hasNfsVersion(data) ? undefined : DEFAULT_VERSION[type];
  const own = [`${option}=${address}`, ...(version === undefined ? [] : [`vers=${version}`])];
  return {
    fileSystem: { ...fileSystem, data: [...own, ...data.filter((one) => !ADDRESS.test(one))] },
    address,
  };
}
