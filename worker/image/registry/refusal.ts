// Reads an error answer of a registry: its status, its message, and when to try again.
import { fieldOf } from '../../../shared/json_fields.ts';
import type { RegistryAuth } from '../api.ts';
import { type Answer, readDocument } from './http.ts';

export class Refusal extends Error {
  readonly status: number;
  /** The registry's message in one line, without secrets. May be empty. */
  readonly detail: string;
  /** The `Retry-After` header, in ms from now. */
  readonly retryAfterMs: number | undefined;

  constructor(status: number, detail: string, retryAfterMs?: number) {
    super(`status ${status}${detail === '' ? '' : `: ${detail}`}`);
    this.status = status;
    this.detail = detail;
    this.retryAfterMs = retryAfterMs;
  }
}

/** An error is a few lines of JSON. A longer answer is a web page, which is useless in a message. */
const MAX_ERROR_BYTES = 16 * 1024;
/** Docker Hub's longest message, about its rate limit, has 160 characters. */
const MAX_DETAIL_LENGTH = 300;
/** Fields with the message, in answers of registries and token services. */
const SENTENCES = ['message', 'details', 'detail', 'error_description', 'error'];

/** Reads the answer. Ignores the message if it is too long. */
export async function readRefusal(
  answer: Answer,
  credentials: RegistryAuth | undefined,
  now: number,
  signal: AbortSignal,
): Promise<Refusal> {
  const retryAfterMs = parseRetryAfter(answer.headers['retry-after'], now);
  let detail = '';
  try {
    const limits = { limitBytes: MAX_ERROR_BYTES, what: 'the error', signal };
    detail = cleanDetail(sentenceIn((await readDocument(answer, limits)).toString('utf8')), credentials);
  } catch {
    signal.throwIfAborted();
    // The status says enough.
  }
  return new Refusal(answer.status, detail, retryAfterMs);
}

/** Parses `Retry-After`, which has seconds or a date. Returns ms from now. Undefined for other text. */
function parseRetryAfter(header: string | undefined, now: number): number | undefined {
  if (header === undefined || header.trim() === '') {
    return undefined;
  }
  const at = /^\s*\d+\s*$/.test(header) ? now + Number(header) * 1000 : Date.parse(header);
  return Number.isNaN(at) ? undefined : Math.max(0, at - now);
}

function sentenceIn(text: string): string {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return '';
  }
  const errors = fieldOf(json, 'errors');
  const first = Array.isArray(errors) ? errors[0] : json;
  return SENTENCES.map((name) => fieldOf(first, name)).find((value) => typeof value === 'string') ?? '';
}

/** Makes one short line of a registry's text, without the credentials that the registry got. */
function cleanDetail(text: string, credentials: RegistryAuth | undefined): string {
  let clean = text.replace(/\p{C}+/gu, ' ').trim();
  for (const secret of [credentials?.password, credentials?.identityToken, credentials?.registryToken]) {
    clean = secret ? clean.replaceAll(secret, '***') : clean;
  }
  return clean.length > MAX_DETAIL_LENGTH ? `${clean.slice(0, MAX_DETAIL_LENGTH)}…` : clean;
}
