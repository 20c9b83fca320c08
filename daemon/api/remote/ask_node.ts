// Posts one question to another node through a channel. The caller checks the JSON of the answer.
import { type IncomingMessage, request } from 'node:http';
import type { Duplex } from 'node:stream';

/** The doctor's facts, or a full list of sizes, take half of this. */
const MAX_ANSWER_BYTES = 256 * 1024;

/** Ends the channel. @returns undefined for a node of a release before 1.0.0, which refuses the path */
export async function askNode(
  channel: Duplex,
  path: string,
  question: object,
  signal: AbortSignal,
): Promise<unknown> {
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const headers = { 'content-type': 'application/json' };
      channel.on('error', reject);
      request({ method: 'POST', path, headers, signal, createConnection: () => channel }, resolve)
        .on('error', reject)
        .end(JSON.stringify(question));
    });
    if (answer.statusCode === 403 || answer.statusCode === 404) {
      return undefined;
    }
    if (answer.statusCode !== 200) {
      throw new Error(`it answered with status ${answer.statusCode}`);
    }
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of answer) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > MAX_ANSWER_BYTES) {
        throw new Error(`its answer has more than ${MAX_ANSWER_BYTES} bytes`);
      }
    }
    return JSON.parse(Buffer.concat(chunks).toString());
  } finally {
    channel.destroy();
  }
}
