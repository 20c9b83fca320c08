// The server's side of HTTP/2 (RFC 9113) on the unix socket. It costs a small call less than Node's server does.
// Only skeind's user can connect, so nothing here limits the rate of frames. Never use it on the network.
import type { Duplex } from 'node:stream';
import type { ConnectionHooks, ServedConnection } from '../call_stream.ts';
import { BULK_WINDOW_BYTES, MAX_HEADER_BYTES, MAX_STREAMS_PER_CONNECTION } from '../limits.ts';
import { ERROR, ProtocolError } from './errors.ts';
import { FrameWriter } from './frame_writer.ts';
import { FLAG, FRAME, type Frame, FrameSplitter, MAX_31_BITS, SETTING_BYTES } from './frames.ts';
import { HeaderReader } from './header_reader.ts';
import { LocalStream, type StreamHost } from './local_stream.ts';

const SETTING = { maxStreams: 3, initialWindow: 4, maxHeaderBytes: 6 } as const;
const OWN_SETTINGS = Buffer.concat([
  setting(SETTING.maxStreams, MAX_STREAMS_PER_CONNECTION),
  setting(SETTING.initialWindow, BULK_WINDOW_BYTES),
  setting(SETTING.maxHeaderBytes, MAX_HEADER_BYTES),
]);
/** HTTP/2's default for the connection and for each stream. */
const FIRST_WINDOW_BYTES = 65_535;
/** No more data is sent while the socket holds so many bytes, whatever the windows allow. */
const FULL_SOCKET_BYTES = BULK_WINDOW_BYTES;
/** A peer that leaves this much unread is cut. Headers ignore the limit above, so the longest errors of all streams must fit. */
const MAX_SOCKET_BYTES = 64 * 1024 * 1024;
const NO_BYTES = Buffer.alloc(0);

export class LocalConnection implements ServedConnection, StreamHost {
  private readonly socket: Duplex;
  private readonly hooks: ConnectionHooks;
  private readonly splitter = new FrameSplitter((frame) => this.onFrame(frame));
  private readonly headers = new HeaderReader();
  private readonly writer: FrameWriter;
  private readonly streams = new Map<number, LocalStream>();
  /** Streams that have data to send. They take turns, a frame each. */
  private readonly queue = new Set<LocalStream>();
  private lastStreamId = 0;
  /** Bytes that were received, but not yet given back to the peer's window. The windows of the streams limit the memory. */
  private receivedBytes = 0;
  private sendWindow = FIRST_WINDOW_BYTES;
  private firstStreamWindow = FIRST_WINDOW_BYTES;
  private isFlushAsked = false;
  private isClosing = false;

  constructor(socket: Duplex, hooks: ConnectionHooks) {
    this.socket = socket;
    this.hooks = hooks;
    this.writer = new FrameWriter(socket);
    socket.on('data', (chunk: Buffer) => this.read(chunk));
    socket.on('drain', () => this.askFlush());
    socket.once('close', () => {
      this.closeStreams();
      hooks.onClosed();
    });
    this.frames().frame(FRAME.settings, 0, 0, OWN_SETTINGS);
    this.frames().numbers(FRAME.windowUpdate, 0, BULK_WINDOW_BYTES - FIRST_WINDOW_BYTES);
  }

  close(): Promise<void> {
    this.isClosing = true;
    this.frames().numbers(FRAME.goAway, 0, this.lastStreamId, ERROR.none);
    return new Promise((resolve) => this.socket.once('close', resolve));
  }

  destroy(): void {
    this.socket.destroy();
  }

  // ---- for the streams ----

  frames(): FrameWriter {
    this.askFlush();
    return this.writer;
  }

  enqueue(stream: LocalStream): void {
    this.queue.add(stream);
    this.askFlush();
  }

  forget(stream: LocalStream): void {
    this.streams.delete(stream.id);
    this.queue.delete(stream);
    if (this.isClosing) {
      this.askFlush();
    }
  }

  // ---- out ----

  private askFlush(): void {
    if (!this.isFlushAsked) {
      this.isFlushAsked = true;
      process.nextTick(() => this.flush());
    }
  }

  private flush(): void {
    const { socket, queue } = this;
    if (!socket.writable) {
      // `isFlushAsked` stays set, because nothing can be sent any more.
      return;
    }
    for (const stream of queue) {
      if (this.sendWindow <= 0 || socket.writableLength >= FULL_SOCKET_BYTES) {
        break;
      }
      queue.delete(stream);
      this.sendWindow -= stream.sendData(this.sendWindow);
    }
    this.isFlushAsked = false;
    this.writer.flush();
    if (socket.writableLength > MAX_SOCKET_BYTES) {
      socket.destroy();
    } else if (this.isClosing && this.streams.size === 0) {
      socket.end();
    }
  }

  // ---- in ----

  private read(chunk: Buffer): void {
    try {
      if (this.socket.writable) {
        this.splitter.write(chunk);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) {
        throw error;
      }
      this.fail(error);
    }
  }

  private fail({ code, message }: ProtocolError): void {
    const payload = Buffer.concat([Buffer.alloc(8), Buffer.from(message)]);
    payload.writeUInt32BE(this.lastStreamId, 0);
    payload.writeUInt32BE(code, 4);
    this.writer.frame(FRAME.goAway, 0, 0, payload);
    this.writer.flush();
    this.socket.destroy();
  }

  private closeStreams(): void {
    for (const stream of this.streams.values()) {
      stream.close();
    }
  }

  /** Frames of other types need nothing: priorities are advice, and a client closes the socket after its GOAWAY. */
  private onFrame(frame: Frame): void {
    const { type, flags, streamId, payload } = frame;
    switch (type) {
      case FRAME.headers:
        this.onHeaders(frame);
        break;
      case FRAME.data:
        this.countReceived(payload.length + frame.padding);
        this.streamOf(streamId)?.receive(payload, frame.padding);
        this.endRequest(frame);
        break;
      case FRAME.reset:
        this.streamOf(streamId)?.close();
        break;
      case FRAME.windowUpdate:
        this.onWindowUpdate(streamId, payload.readUInt32BE() & MAX_31_BITS);
        break;
      case FRAME.settings:
        if ((flags & FLAG.ack) === 0) {
          this.frames().frame(FRAME.settings, FLAG.ack, 0, NO_BYTES);
          this.onSettings(payload);
        }
        break;
      case FRAME.ping:
        if ((flags & FLAG.ack) === 0) {
          this.frames().frame(FRAME.ping, FLAG.ack, 0, payload);
        }
        break;
      case FRAME.pushPromise:
        throw new ProtocolError('protocol', 'a client cannot push');
    }
  }

  /** Undefined for a stream that has ended here. Its last frames may have been on their way. */
  private streamOf(id: number): LocalStream | undefined {
    if (id % 2 === 0 || id > this.lastStreamId) {
      throw new ProtocolError('protocol', `stream ${id} was never opened`);
    }
    return this.streams.get(id);
  }

  private onHeaders(frame: Frame): void {
    const id = frame.streamId;
    const headers = this.headers.read(frame.payload);
    // Headers on an open stream are trailers. gRPC requests have none, so only their end flag counts.
    if (id % 2 === 1 && id > this.lastStreamId) {
      this.lastStreamId = id;
      if (this.isClosing || this.streams.size >= MAX_STREAMS_PER_CONNECTION) {
        this.frames().numbers(FRAME.reset, id, ERROR.refusedStream);
      } else {
        const stream = new LocalStream(this, id, this.firstStreamWindow);
        this.streams.set(id, stream);
        this.hooks.onCall(stream, headers);
      }
    }
    this.endRequest(frame);
  }

  private endRequest({ streamId, flags }: Frame): void {
    const stream = this.streamOf(streamId);
    if ((flags & FLAG.endStream) !== 0) {
      stream?.receiveEnd();
    }
  }

  private countReceived(bytes: number): void {
    this.receivedBytes += bytes;
    if (this.receivedBytes >= BULK_WINDOW_BYTES / 2) {
      this.frames().numbers(FRAME.windowUpdate, 0, this.receivedBytes);
      this.receivedBytes = 0;
    }
  }

  private onWindowUpdate(streamId: number, bytes: number): void {
    if (streamId !== 0) {
      this.streamOf(streamId)?.widenWindow(bytes);
      return;
    }
    this.sendWindow += bytes;
    if (this.sendWindow > MAX_31_BITS) {
      throw new ProtocolError('flowControl', 'the window of the connection is too large');
    }
    this.askFlush();
  }

  /** Only the window matters. Every peer accepts this server's frames and header blocks, whatever its other settings are. */
  private onSettings(payload: Buffer): void {
    for (let at = 0; at < payload.length; at += SETTING_BYTES) {
      if (payload.readUInt16BE(at) === SETTING.initialWindow) {
        this.setStreamWindows(payload.readUInt32BE(at + 2));
      }
    }
  }

  private setStreamWindows(bytes: number): void {
    if (bytes > MAX_31_BITS) {
      throw new ProtocolError('flowControl', 'the window of new streams is too large');
    }
    for (const stream of this.streams.values()) {
      stream.widenWindow(bytes - this.firstStreamWindow);
    }
    this.firstStreamWindow = bytes;
  }
}

function setting(id: number, value: number): Buffer {
  const bytes = Buffer.alloc(SETTING_BYTES);
  bytes.writeUInt32BE(value, bytes.writeUInt16BE(id));
  return bytes;
}
