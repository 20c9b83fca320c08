// Puts a TLS connection that is already made behind a plain stream, for Node's HTTP client.
//
// Since Node.js 26.15, that client fails with "socket hang up" if the kernel holds unread bytes for the socket that it is
// given. But a server of TLS 1.3 sends its session tickets unasked, at any time after the handshake.
import { Duplex } from 'node:stream';

/** Errors and the end pass from the socket to the stream. Destroying the stream destroys the socket. */
export function behindStream(socket: Duplex): Duplex {
  const stream = new Duplex({
    allowHalfOpen: socket.allowHalfOpen,
    read: () => socket.resume(),
    write: (chunk: Buffer, _encoding, done) => socket.write(chunk, done),
    final: (done) => socket.end(() => done()),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  socket.on('data', (chunk: Buffer) => stream.push(chunk) || socket.pause());
  socket.on('end', () => stream.push(null));
  socket.on('error', (error) => stream.destroy(error));
  // After a proper end, the reader still gets what the stream holds.
  socket.on('close', () => socket.readableEnded || stream.destroy());
  return stream;
}
