// Reads exact numbers of bytes from a stream whose chunks have any size.

/**
 * @example
 * const reader = new ExactReader(file, () => new Error('the file is cut off'));
 * const length = (await reader.take(4)).readUInt32LE(0);
 * const record = await reader.take(length);
 */
export class ExactReader {
  private readonly chunks: AsyncIterator<Uint8Array>;
  private readonly cutOff: () => unknown;
  private rest: Buffer = Buffer.alloc(0);

  /** @param cutOff makes the error for a stream that ends too early */
  constructor(chunks: AsyncIterable<Uint8Array>, cutOff: () => unknown) {
    this.chunks = chunks[Symbol.asyncIterator]();
    this.cutOff = cutOff;
  }

  async take(length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for (let missing = length; missing > 0;) {
      if (this.rest.length === 0 && !(await this.refill())) {
        throw this.cutOff();
      }
      const part = this.rest.subarray(0, missing);
      this.rest = this.rest.subarray(part.length);
      missing -= part.length;
      parts.push(part);
    }
    const [only] = parts;
    return parts.length === 1 && only !== undefined ? only : Buffer.concat(parts);
  }

  /** True when the stream has no more bytes. */
  async ended(): Promise<boolean> {
    return this.rest.length === 0 && !(await this.refill());
  }

  private async refill(): Promise<boolean> {
    while (this.rest.length === 0) {
      const next = await this.chunks.next();
      if (next.done === true) {
        return false;
      }
      this.rest = Buffer.from(next.value.buffer, next.value.byteOffset, next.value.byteLength);
    }
    return true;
  }
}
