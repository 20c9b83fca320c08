// Docker's protocol for plugins: a POST of JSON to a unix socket. Each call has a connection and a time limit of its own.
import { createReadStream } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import { Fields, fieldOf } from '../../../shared/json_fields.ts';
import type { VolumeOptions } from '../../../shared/model/volumes/volume_options.ts';
import { beginningOf } from '../../../shared/text.ts';
import { pluginAway, pluginRefused, pluginTimedOut } from '../errors.ts';

const MEDIA_TYPE = 'application/vnd.docker.plugins.v1.2+json';
/** The others may attach or detach a disk of a provider. */
const LIMITS_MS = {
  'Plugin.Activate': 5_000,
  'VolumeDriver.List': 30_000,
  'VolumeDriver.Get': 30_000,
  'VolumeDriver.Create': 120_000,
  'VolumeDriver.Remove': 120_000,
  'VolumeDriver.Mount': 120_000,
  'VolumeDriver.Unmount': 60_000,
} as const;
/** A list of ten thousand volumes fits. */
const MAX_ANSWER_BYTES = 4 * 2 ** 20;
const MAX_SPEC_BYTES = 16 * 1024;
const MAX_REASON_LENGTH = 500;
/** Shorter values, such as `1` or `ro`, would match ordinary words. */
const MIN_HIDDEN_LENGTH = 4;

export interface PluginCall {
  readonly method: keyof typeof LIMITS_MS;
  readonly body: object;
  /** Of the volume. They may hold secrets, so no error has their values. */
  readonly options?: VolumeOptions;
}

export interface PluginAddress {
  readonly name: string;
  /** Of its socket, or of a file that names the socket. */
  readonly path: string;
}

/** @throws SkeinError `plugin-refused` for its own error, else `plugin-away` or `plugin-timeout` */
export async function callPlugin(
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
  plugin: PluginAddress,
  { method, body, options = {} }: PluginCall,
): Promise<Fields> {
  const limitMs = LIMITS_MS[method];
  const { status, content } = await withTimeLimit({ clock, limitMs, signal }, (limited) =>
    post(plugin.path, method, body, limited).catch((error: unknown) => {
      throw limited.aborted && !signal.aborted
        ? pluginTimedOut(plugin.name, method, limitMs)
        : pluginAway(plugin.name, errorMessage(error));
    }),
  );
  const answer = parsed(content);
  const error = fieldOf(answer, 'Err');
  if (status !== 200 || error) {
    const reason = typeof error === 'string' && error !== '' ? error : content.trim() || `status ${status}`;
    throw pluginRefused(plugin.name, method, beginningOf(withoutValues(reason, options), MAX_REASON_LENGTH));
  }
  if (typeof answer !== 'object' || Array.isArray(answer)) {
    throw pluginRefused(plugin.name, method, 'its answer is no JSON object');
  }
  return new Fields(answer ?? {}, method);
}

/** The socket that a `.spec` or `.json` file names. Undefined for any other address. */
export function socketIn(path: string, content: string): string | undefined {
  const address = path.endsWith('.json') ? fieldOf(parsed(content), 'Addr') : content;
  return typeof address === 'string' ? /^unix:\/\/(\/[^\0\n]+)$/.exec(address.trim())?.[1] : undefined;
}

/** Puts the name of an option in the place of its value, and of each `key=value` inside it. */
export function withoutValues(reason: string, options: VolumeOptions): string {
  const names = new Map<string, string>();
  for (const [name, value] of Object.entries(options)) {
    const inner = Array.from(value.matchAll(/=["']?([^\s,:"']+)/g), ([, part = '']) => part);
    for (const secret of [value, JSON.stringify(value).slice(1, -1), ...inner]) {
      names.set(secret, name);
    }
  }
  return [...names]
    .filter(([secret]) => secret.length >= MIN_HIDDEN_LENGTH)
    .sort(([a], [b]) => b.length - a.length)
    .reduce((rest, [secret, name]) => rest.replaceAll(secret, () => `<${name}>`), reason);
}

async function post(path: string, method: string, body: object, signal: AbortSignal) {
  const socketPath = path.endsWith('.sock')
    ? path
    : socketIn(path, await text(createReadStream(path, { end: MAX_SPEC_BYTES })));
  if (socketPath === undefined) {
    throw new Error(`${path} must name a socket as unix:///PATH, because skein calls no plugin by TCP`);
  }
  const headers = { accept: MEDIA_TYPE, 'content-type': MEDIA_TYPE };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ socketPath, method: 'POST', path: `/${method}`, headers, agent: false, signal }, resolve)
      .on('error', reject)
      .end(JSON.stringify(body));
  });
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > MAX_ANSWER_BYTES) {
      throw new Error(`its answer has more than ${MAX_ANSWER_BYTES} bytes`);
    }
  }
  return { status: answer.statusCode, content: Buffer.concat(chunks).toString() };
}

/** Some plugins answer with nothing where there is nothing to say. */
function parsed(content: string): unknown {
  try {
    return JSON.parse(content.trim() || '{}');
  } catch {
    return undefined;
  }
}
