// Bytes that stay in memory for long, such as raft's entries. Node.js cuts small buffers from blocks of 8 KB and more, and
// one piece keeps its whole block alive.

/** Copies the bytes if they would keep more than twice their size alive. */
export function keptBytes(bytes: Uint8Array): Uint8Array {
  if (2 * bytes.length >= bytes.buffer.byteLength) {
    return bytes;
  }
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}
