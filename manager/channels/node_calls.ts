// Calls the API of a node through a channel.
import { type IncomingMessage, request } from 'node:http';
import { addAbortSignal, type Duplex } from 'node:stream';
import { SkeinError } from '../../shared/errors.ts';
import { Fields } from '../../shared/json_fields.ts';

const MAX_ANSWER_BYTES = 1024 * 1024;
const UNAVAILABLE = 503;

/** Ends the channel. @throws SkeinError `node-refused` with the node's message, or the channel's error */
export async function postToNode(
  channel: Duplex,
  path: string,
  body: object,
  signal: AbortSignal,
): Promise<Fields> {
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const headers = { 'content-type': 'application/json' };
      channel.on('error', reject);
      request({ method: 'POST', path, headers, signal, createConnection: () => channel }, resolve)
        .on('error', reject)
        .end(JSON.stringify(body));
    });
    return await read(answer);
  } finally {
    channel.destroy();
  }
}

/** Takes the channel out of HTTP. The signal ends it. */
export function upgradeAtNode(channel: Duplex, path: string, signal: AbortSignal): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const headers = { connection: 'Upgrade', upgrade: 'tcp' };
    addAbortSignal(signal, channel.on('error', reject));
    request({ path, headers, createConnection: () => channel })
      .on('upgrade', () => resolve(channel))
      .on('response', (answer) => read(answer).then(() => reject(new Error('no upgrade')), reject))
      .on('error', reject)
      .end();
  });
}

async function read(answer: IncomingMessage): Promise<Fields> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > MAX_ANSWER_BYTES) {
      throw new SkeinError('exhausted', 'node-refused', `its answer has more than ${MAX_ANSWER_BYTES} bytes`);
    }
  }
  const json = new Fields(JSON.parse(Buffer.concat(chunks).toString() || '{}'), 'Answer');
  if (answer.statusCode !== 200) {
    const kind = answer.statusCode === UNAVAILABLE ? 'unavailable' : 'conflict';
    throw new SkeinError(kind, 'node-refused', json.string('message'));
  }
  return json;
}
