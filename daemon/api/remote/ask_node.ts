// Asks another node one question through a channel. The caller checks the JSON of the answer.
import { type IncomingMessage, request } from 'node:http';
import type { Duplex } from 'node:stream';
import { SkeinError } from '../../../shared/errors.ts';
import { Fields } from '../../../shared/json_fields.ts';
import type { Labels } from '../../../shared/model/meta.ts';

/** A full list of sizes takes half of this. */
const MAX_ANSWER_BYTES = 256 * 1024;

/**
 * Ends the channel.
 * @param question undefined: the path is the question
 * @returns undefined if the node does not find the path or refuses it, as a release before 1.0.0 does
 */
export async function askNode(
  channel: Duplex,
  path: string,
  question: object | undefined,
  signal: AbortSignal,
  maxBytes = MAX_ANSWER_BYTES,
): Promise<unknown> {
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const headers = { 'content-type': 'application/json' };
      channel.on('error', reject);
      const method = question === undefined ? 'GET' : 'POST';
      request({ method, path, headers, signal, createConnection: () => channel }, resolve)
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
      if (bytes > maxBytes) {
        throw new Error(`its answer has more than ${maxBytes} bytes`);
      }
    }
    return JSON.parse(Buffer.concat(chunks).toString());
  } finally {
    channel.destroy();
  }
}

/** @throws SkeinError `volume-not-found` */
export async function inspectVolumeAt(
  channel: Duplex,
  name: string,
  signal: AbortSignal,
): Promise<{ readonly labels: Labels }> {
  const answer = await askNode(channel, `/skein/node/volumes/${encodeURIComponent(name)}`, undefined, signal);
  if (answer === undefined) {
    throw new SkeinError('not-found', 'volume-not-found', `get ${name}: no such volume`);
  }
  return { labels: new Fields(answer, 'Volume').stringMap('Labels') };
}
