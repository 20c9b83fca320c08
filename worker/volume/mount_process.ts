// A helper process that mounts or unmounts one file system for skeind. If a server or disk does not answer, such a call blocks
// for minutes. Then skeind kills this process, and none of its own threads is blocked.
import { opendir } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { mountFileSystem } from '../kernel/files/file_system.ts';
import { MNT, MS, mount, umount2 } from '../kernel/mounts/mount.ts';
import { mountedOf } from '../kernel/mounts/mount_table.ts';
import { dieWithParent } from '../kernel/process/parent_death.ts';
import { mountFailure } from './errors.ts';
import type { MountAnswer, MountRequest } from './mount_request.ts';
import { completed } from './network_options.ts';

async function serve(request: MountRequest): Promise<MountAnswer> {
  const { target } = request;
  let address = '';
  try {
    dieWithParent(request.parent);
    const isMounted = (await mountedOf([target])).has(target);
    if (request.action === 'unmount' && isMounted) {
      umount2(target, MNT.DETACH | MNT.UMOUNT_NOFOLLOW);
    }
    if (request.action === 'mount' && !isMounted && request.fileSystem.plugin !== undefined) {
      mount(request.fileSystem.device, target, '', MS.BIND);
    } else if (request.action === 'mount' && !isMounted) {
      const ready = await completed(request.fileSystem);
      address = ready.address;
      const { device: source, ...rest } = ready.fileSystem;
      mountFileSystem({ ...rest, source, target });
    }
    if (request.action === 'mount') {
      await askForContent(target);
    }
    return { kind: 'done' };
  } catch (error) {
    return { kind: 'failed', ...mountFailure(error, address) };
  }
}

/** Waits until the file system answers. It may refuse root, and still let the container's user in. */
async function askForContent(target: string): Promise<void> {
  try {
    const directory = await opendir(target);
    await directory.read();
    await directory.close();
  } catch (error) {
    if (!hasErrno(error, 'EACCES', 'EPERM')) {
      throw error;
    }
  }
}

const request: MountRequest = JSON.parse(await text(process.stdin));
process.stdout.write(`${JSON.stringify(await serve(request))}\n`);
