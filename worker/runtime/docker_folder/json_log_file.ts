// Writes a container's lines as Docker's `ID-json.log`, for log shippers. A full file is renamed to `ID-json.log.1`.
import { type FileHandle, mkdir, open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { formatTime } from '../logs/cri_log.ts';
import type { LogSink } from '../logs/drivers/api.ts';
import type { LogMessage } from '../logs/drivers/message.ts';

export interface JsonLogOptions {
  readonly path: string;
  readonly maxBytes: number;
  /** As `logDetails` makes them. */
  readonly details: string;
}

export class JsonLogFile implements LogSink {
  readonly target: string;
  private readonly maxBytes: number;
  private readonly attrs: Readonly<Record<string, string>> | undefined;
  private file: FileHandle | undefined;
  private size = 0;

  constructor({ path, maxBytes, details }: JsonLogOptions) {
    this.target = path;
    this.maxBytes = maxBytes;
    this.attrs =
      details === '' ? undefined : Object.fromEntries(new URLSearchParams(details.replaceAll(',', '&')));
  }

  async send(messages: readonly LogMessage[]): Promise<void> {
    let file = this.file ?? (await this.open());
    if (this.size >= this.maxBytes) {
      await this.close();
      await rename(this.target, `${this.target}.1`);
      file = await this.open();
    }
    const bytes = Buffer.from(messages.map((message) => this.lineOf(message)).join(''));
    try {
      await file.appendFile(bytes);
      this.size += bytes.length;
    } catch (error) {
      // A full disk leaves half a line, and the retry would continue it.
      await file.truncate(this.size);
      throw error;
    }
  }

  async close(): Promise<void> {
    const { file } = this;
    this.file = undefined;
    await file?.close();
  }

  private async open(): Promise<FileHandle> {
    await mkdir(dirname(this.target), { recursive: true, mode: 0o710 });
    this.file = await open(this.target, 'a', 0o640);
    this.size = (await this.file.stat()).size;
    return this.file;
  }

  /** Shippers join the parts of a long line by the missing line feed. */
  private lineOf(message: LogMessage): string {
    const log = `${message.data}${message.part?.isLast === false ? '' : '\n'}`;
    return `${JSON.stringify({ log, stream: message.stream, attrs: this.attrs, time: formatTime(message) })}\n`;
  }
}
