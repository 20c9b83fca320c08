// A client's connection to the standard streams of a container, by conmon's attach socket. Each packet from conmon begins
// with the number of its stream. Packets to conmon are input. Knows nothing about the client.
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { connectPackets, type PacketStream } from '../../kernel/sockets/packet_stream.ts';
import type { TerminalSize } from '../api.ts';

/** conmon cuts packets that are longer than its CONN_SOCK_BUF_SIZE, which is four times this. */
const INPUT_PACKET_BYTES = 8 * 1024;
/** conmon's number for standard error. All others are standard output. */
const STDERR_PIPE = 3;
/** The command of the control pipe that changes a terminal's size. */
const RESIZE = 1;

export type OutputStream = 'stdout' | 'stderr';

/** Gets the output in the order in which the container wrote it. */
export interface ConsoleListener {
  /** Returns false to pause the output until `resume` is called. */
  output(stream: OutputStream, data: Buffer): boolean;
  /** The container has ended, or the connection was closed. */
  end(): void;
}

export class ContainerConsole {
  private readonly packets: PacketStream;
  private listener: ConsoleListener | undefined;
  private hasEnded = false;
  /** conmon has closed its end. */
  private isCut = false;

  /** @param bundle directory where conmon listens. @throws SkeinError `ENOENT`, `ECONNREFUSED` … */
  constructor(bundle: string) {
    this.packets = connectThrough(bundle);
    const { input, output } = this.packets;
    input.pause();
    input.on('data', (packet: Buffer) => this.deliver(packet));
    input.on('end', () => this.finish());
    // conmon ended without reading all input. The packets that it had sent are still there.
    input.on('error', () => this.finish());
    // The container takes no more input. From now on `write` drops it.
    output.on('error', () => undefined);
  }

  /** Starts the output. Before, conmon keeps it, and blocks the container when its buffer is full. */
  listen(listener: ConsoleListener): void {
    this.listener = listener;
    if (this.isCut) {
      this.finish();
    } else {
      this.packets.input.resume();
    }
  }

  get isEnded(): boolean {
    return this.hasEnded;
  }

  get isPaused(): boolean {
    return this.packets.input.isPaused() && !this.hasEnded;
  }

  resume(): void {
    this.packets.input.resume();
  }

  /** Reads the output and drops it. The input stays open. */
  ignore(): void {
    this.listener = { output: () => true, end: () => undefined };
    this.packets.input.resume();
  }

  /** Resolves when conmon has taken the input. Input for a container that has ended is dropped. */
  async write(data: Uint8Array): Promise<void> {
    for (let at = 0; at < data.length && this.packets.output.writable; at += INPUT_PACKET_BYTES) {
      await this.send(data.subarray(at, at + INPUT_PACKET_BYTES));
    }
  }

  /** Closes the container's standard input. */
  endInput(): void {
    this.packets.output.end();
  }

  /** Output that the listener did not get yet is lost. */
  close(): void {
    if (!this.hasEnded) {
      this.hasEnded = true;
      this.packets.close();
      this.listener?.end();
    }
  }

  /** Waits for each packet, because two in one write would become one. */
  private send(packet: Uint8Array): Promise<void> {
    return new Promise((resolve) => this.packets.output.write(packet, () => resolve()));
  }

  private deliver(packet: Buffer): void {
    const stream = packet[0] === STDERR_PIPE ? 'stderr' : 'stdout';
    if (packet.length > 1 && this.listener?.output(stream, packet.subarray(1)) === false) {
      this.packets.input.pause();
    }
  }

  /** A process may end before anybody listens. What it wrote is kept until then. */
  private finish(): void {
    this.isCut = true;
    if (!this.hasEnded && this.listener !== undefined) {
      for (const packet of this.packets.rest()) {
        this.deliver(packet);
      }
      this.close();
    }
  }
}

/** Changes the size of the container's terminal. Does nothing without a terminal, or when the container has ended. */
export function resizeConsole(bundle: string, size: TerminalSize): void {
  let fd: number;
  try {
    fd = openSync(join(bundle, 'ctl'), constants.O_WRONLY | constants.O_NONBLOCK);
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENXIO')) {
      return;
    }
    throw error;
  }
  try {
    writeSync(fd, `${RESIZE} ${size.height} ${size.width}\n`);
  } finally {
    closeSync(fd);
  }
}

/** Names the directory by its descriptor, because the path of a socket has at most 107 bytes. */
function connectThrough(bundle: string): PacketStream {
  const directory = openSync(bundle, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    return connectPackets(`/proc/self/fd/${directory}/attach`);
  } finally {
    closeSync(directory);
  }
}
