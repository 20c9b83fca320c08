// Runs rsync at one end of a stream. The receiver is rsync's daemon in a chroot, so the sender reaches no other file.
import { writeFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { pipeInBatches } from '../../../shared/async/batches.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import type { Clock } from '../../../shared/clock.ts';
import { assert } from '../../../shared/errors.ts';
import type { Pass } from '../../../shared/protocol/move_steps.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { withLinklessView } from '../../kernel/mounts/linkless.ts';
import { killWhenAborted } from '../../kernel/process/child_result.ts';
import { resetOomScore } from '../../kernel/process/low_memory.ts';
import { type SpawnedProcess, type SpawnRequest, spawnProcess } from '../../kernel/process/spawn.ts';
import { RECEIPT_FILE } from '../shipped/receive.ts';
import { moveInterrupted, moveRefused } from './errors.ts';

/** Both ends give up after so many seconds of silence. */
const TIMEOUT_S = 600;
/** Some file systems keep whole seconds, and a long write has the time of its start. */
const MARGIN_MS = 2_000;
const COMPLAINT_LENGTH = 4_000;
const EXIT = { partial: 23, vanished: 24 };
/** Socket, stream, signal and timeout. */
const CONNECTION_EXITS = [5, 10, 12, 20, 30, undefined];

const SEND = [
  '--archive',
  '--hard-links',
  '--acls',
  '--xattrs',
  '--sparse',
  '--numeric-ids',
  // By default, rsync misses a write of equal size within the same second.
  '--modify-window=-1',
  `--timeout=${TIMEOUT_S}`,
  // The stream is on descriptors 3 and 4. rsync waits for this program, so it must end when the other side does.
  `--rsh=sh -c 'exec 2>/dev/null 5<&0; cat <&5 >&4 & exec cat <&3 4>&- 5<&-'`,
];
const LISTED = ['--files-from=-', '--from0', '--ignore-times', '--ignore-missing-args', '--force'];

export interface RsyncEnd {
  readonly clock: Clock;
  readonly folder: string;
  readonly stream: Duplex;
  readonly signal: AbortSignal;
}

export async function requireRsync(): Promise<void> {
  try {
    await spawnProcess({ file: 'rsync', args: ['--version'], env: environment() }).exited;
  } catch (error) {
    throw hasErrno(error, 'ENOENT')
      ? moveRefused('rsync is missing: install the package rsync, as with `apt install rsync`')
      : error;
  }
}

/** The test of find(1) for files whose inode has changed after that time. No program can set this time back. */
export function changedAfter(epochMs: number): readonly string[] {
  return ['-newerct', `@${(epochMs / 1_000).toFixed(3)}`];
}

/** @returns false if some files did not arrive, which only a pass beside the writers may do */
export function send(end: RsyncEnd, pass: Pass): Promise<boolean> {
  // rsync opens files by path, long after it has listed them.
  return withLinklessView([end.folder], end.signal, (view) => sendIn(view, end, pass));
}

function sendIn(
  view: SpawnRequest['view'],
  { folder, stream, signal }: RsyncEnd,
  { since, isFinal, isReceipt }: Pass,
): Promise<boolean> {
  return withChildren(signal, async (start) => {
    const files = isReceipt ? ['--ignore-times', join(folder, '..', RECEIPT_FILE)] : ['./'];
    const args = [...SEND, ...(since === 0 ? ['--delete'] : LISTED), ...files, 'target::volume/'];
    const rsync = start({ file: 'rsync', args, view, cwd: folder, readFrom: [2, 4], writeTo: [0, 3] });
    const changed = [
      '.',
      '-ignore_readdir_race',
      '-type',
      'f',
      ...changedAfter(since - MARGIN_MS),
      '-print0',
    ];
    const find = since === 0 ? undefined : start({ file: 'find', args: changed, cwd: folder, readFrom: [1] });
    find?.pipes.get(1)?.pipe(pipeOf(rsync, 0));
    pipeOf(rsync, 4).pipe(stream).pipe(pipeOf(rsync, 3));
    stream.once('close', () => hangUp(pipeOf(rsync, 3), pipeOf(rsync, 4)));
    const { code, complaint } = await resultOf(rsync);
    signal.throwIfAborted();
    if (/No space left|quota exceeded/i.test(complaint)) {
      throw moveRefused('the disk of the target is full');
    }
    if (code !== 0 && (isFinal || (code !== EXIT.partial && code !== EXIT.vanished))) {
      const reason = `rsync failed: ${complaint.split('\n')[0] || 'it was ended'}`;
      throw CONNECTION_EXITS.includes(code) ? moveInterrupted(reason) : moveRefused(reason);
    }
    const isListed = find === undefined || (await find.exited).code === 0;
    if (isFinal && !isListed) {
      throw moveRefused('find cannot list the changed files');
    }
    return isListed && code !== EXIT.partial;
  });
}

/**
 * The sender learns of errors, and reports them.
 * @param config path for the daemon's settings
 * @param lock a descriptor that stays open until the last process of rsync has ended
 */
export async function receive(
  { clock, folder, stream, signal }: RsyncEnd,
  config: string,
  lock: number,
): Promise<void> {
  const settings = [
    'log file = /dev/null',
    'reverse lookup = no',
    '[volume]',
    `path = ${folder}`,
    'use chroot = yes',
    'uid = 0',
    'gid = 0',
    'numeric ids = yes',
    'munge symlinks = no',
    'read only = no',
    'write only = yes',
    `timeout = ${TIMEOUT_S}`,
  ];
  await writeFile(config, `${settings.join('\n')}\n`);
  await withChildren(signal, async (start) => {
    const args = ['--server', '--daemon', `--config=${config}`, '.'];
    const rsync = start({ file: 'rsync', args, readFrom: [1], writeTo: [0], give: new Map([[3, lock]]) });
    const [input, output] = [pipeOf(rsync, 0), pipeOf(rsync, 1)];
    output.pipe(stream);
    pipeInBatches(clock, stream, input);
    stream.once('close', () => hangUp(input, output));
    await Promise.all([rsync.exited, closed(output)]);
    signal.throwIfAborted();
  });
}

/** No child outlives the work. */
async function withChildren<T>(
  signal: AbortSignal,
  work: (start: (request: Omit<SpawnRequest, 'env'>) => SpawnedProcess) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const ending = new ChildAbort(signal);
  try {
    return await work((request) => {
      const child = spawnProcess({ ...request, env: environment() });
      resetOomScore(child.pid);
      for (const pipe of child.pipes.values()) {
        // The child sees the end of a pipe only when it is closed. Its exit code tells of a broken one.
        pipe.on('error', () => undefined).once('finish', () => pipe.destroy());
      }
      killWhenAborted(child, ending.signal);
      return child;
    });
  } finally {
    ending.abort();
  }
}

function hangUp(input: Socket, output: Socket): void {
  input.end();
  output.destroy();
}

/** Reads all complaints and keeps the first, because a busy volume has many vanished files. */
async function resultOf(child: SpawnedProcess) {
  let complaint = '';
  const errors = pipeOf(child, 2).on('data', (chunk: Buffer) => {
    complaint = `${complaint}${chunk}`.replace(/^.* has vanished: .*\n/gm, '').slice(0, COMPLAINT_LENGTH);
  });
  const [{ code }] = await Promise.all([child.exited, closed(errors)]);
  return { code, complaint };
}

function closed(pipe: Socket): Promise<unknown> {
  return new Promise((resolve) => pipe.once('close', resolve));
}

function pipeOf({ pipes }: SpawnedProcess, descriptor: number): Socket {
  const pipe = pipes.get(descriptor);
  assert(pipe !== undefined, 'the child has this pipe');
  return pipe;
}

function environment(): Record<string, string> {
  return { PATH: process.env['PATH'] ?? '/usr/sbin:/usr/bin:/sbin:/bin' };
}
