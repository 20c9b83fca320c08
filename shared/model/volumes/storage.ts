// Tells from a file system's type or a path whether its files are data of one node. Pure.

/** `none`: nothing that a replica would miss, such as a socket, a single file or a tmpfs volume. */
export type Storage = 'local' | 'shared' | 'none';

/** As the kernel's mount table names them. */
const SHARED = /^(?:nfs4?|cifs|smb3|ceph|glusterfs|lustre|beegfs|gpfs|gfs2|ocfs2|afs|fuse(?:\..*)?)$/;
/** These use FUSE, but usually keep their files on the node's own disks. */
const LOCAL_FUSE = /^fuse\.(?:mergerfs|shfs|bindfs|gocryptfs|encfs|cryfs|unionfs|fuse-overlayfs)$/;
const SYSTEM_PATH = /^\/(?:$|(?:dev|proc|sys|run|tmp|etc|var\/(?:log|run|lock))(?:\/|$))/;

export function storageOf(fileSystem: string): Exclude<Storage, 'none'> {
  return SHARED.test(fileSystem) && !LOCAL_FUSE.test(fileSystem) ? 'shared' : 'local';
}

/** @param path absolute and clean */
export function isSystemPath(path: string): boolean {
  return SYSTEM_PATH.test(path);
}
