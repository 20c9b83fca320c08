// Names of files are bytes, which need not be text in UTF-8. Here they are strings with one character for each byte, so that every
// name stays exact.

export function bytesOf(path: string): Buffer {
  return Buffer.from(path, 'latin1');
}

export function textOf(path: Uint8Array): string {
  return Buffer.from(path.buffer, path.byteOffset, path.byteLength).toString('latin1');
}

/** For people and JSON. Bytes that are no UTF-8 become replacement characters. */
export function readable(path: string): string {
  return bytesOf(path).toString();
}
