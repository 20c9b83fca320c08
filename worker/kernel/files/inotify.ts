// Reports when a file in one of many directories is replaced by a rename. Node's own `watch` also reports each write, which
// would be far too often for logs.
import type { Socket } from 'node:net';
import { kernelError } from '../../../shared/system_calls/errors.ts';
import { check, lastErrno, raw } from '../../../shared/system_calls/libc.ts';
import { streamOn } from '../sockets/packet_stream.ts';

/** Non-blocking and closed on exec. */
const FLAGS = 0o4000 | 0o2000000;
const IN_MOVED_TO = 0x80;
const IN_Q_OVERFLOW = 0x4000;
const IN_IGNORED = 0x8000;
const IN_ONLYDIR = 0x0100_0000;
/** struct inotify_event, without the name. */
const EVENT_BYTES = 16;

export class RenameWatch {
  private readonly fd: number;
  private readonly events: Socket;
  private readonly onRename: (directory: string, name: string) => void;
  private readonly directories = new Map<number, string>();

  /**
   * @param onRename gets an empty name when the kernel has lost events. Then any file may have been replaced.
   * @throws SkeinError `EMFILE` when this user has too many inotify instances
   */
  constructor(onRename: (directory: string, name: string) => void) {
    this.onRename = onRename;
    this.fd = check(raw.inotify_init1(FLAGS), 'inotify_init1', 'watch for renamed files');
    this.events = streamOn(this.fd, { readable: true, writable: false });
    this.events.on('data', (bytes: Buffer) => this.read(bytes));
    this.events.unref();
  }

  /** Watches a directory until it is deleted, or until `remove`. @throws SkeinError `ENOENT`, `ENOSPC` for too many watches */
  add(directory: string): void {
    const watch = raw.inotify_add_watch(this.fd, directory, IN_MOVED_TO | IN_ONLYDIR);
    if (watch < 0) {
      throw kernelError('inotify_add_watch', lastErrno(), directory);
    }
    this.directories.set(watch, directory);
  }

  remove(directory: string): void {
    for (const [watch, watched] of this.directories) {
      if (watched === directory) {
        raw.inotify_rm_watch(this.fd, watch);
        this.directories.delete(watch);
      }
    }
  }

  close(): void {
    this.events.destroy();
    raw.close(this.fd);
  }

  /** The kernel never splits an event. */
  private read(bytes: Buffer): void {
    for (let at = 0; at + EVENT_BYTES <= bytes.length;) {
      const [watch, mask, length] = [
        bytes.readInt32LE(at),
        bytes.readUInt32LE(at + 4),
        bytes.readUInt32LE(at + 12),
      ];
      const name = bytes.toString('utf8', at + EVENT_BYTES, at + EVENT_BYTES + length).replace(/\0+$/, '');
      at += EVENT_BYTES + length;
      if ((mask & IN_Q_OVERFLOW) !== 0) {
        for (const directory of this.directories.values()) {
          this.onRename(directory, '');
        }
      } else if ((mask & IN_IGNORED) !== 0) {
        this.directories.delete(watch);
      } else {
        const directory = this.directories.get(watch);
        if (directory !== undefined) {
          this.onRename(directory, name);
        }
      }
    }
  }
}
