// One HTTPS request of a visitor, on a connection of its own. It does not verify the certificate.
import type { IncomingHttpHeaders } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { buffer } from 'node:stream/consumers';
import type { Site } from './application.ts';

export interface Question {
  readonly method?: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer | string;
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** For the whole request, with the answer's body. */
const TIME_LIMIT_MS = 15_000;

/** @throws Error if no whole answer comes in time */
export function request(site: Site, question: Question): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const sent = httpsRequest({
      host: site.address,
      servername: site.domain,
      method: question.method ?? 'GET',
      path: question.path,
      headers: { host: site.domain, ...question.headers },
      agent: false,
      rejectUnauthorized: false,
      signal: AbortSignal.timeout(TIME_LIMIT_MS),
    });
    sent.on('error', reject);
    sent.on('response', (response) => {
      const { statusCode = 0, headers } = response;
      buffer(response).then((body) => resolve({ status: statusCode, headers, body }), reject);
    });
    sent.end(question.body);
  });
}

/** Posts the fields as a browser posts a form with a file. */
export async function postForm(
  site: Site,
  question: Pick<Question, 'path' | 'headers'>,
  fields: Readonly<Record<string, string | File>>,
): Promise<Answer> {
  const form = new FormData();
  for (const [name, value] of Object.entries(fields)) {
    form.set(name, value);
  }
  const encoded = new Response(form);
  return request(site, {
    method: 'POST',
    path: question.path,
    headers: { ...question.headers, 'content-type': encoded.headers.get('content-type') ?? '' },
    body: Buffer.from(await encoded.arrayBuffer()),
  });
}

/** @throws Error if the answer has none of these statuses */
export function bodyOf(answer: Answer, ...statuses: readonly number[]): Buffer {
  if (!statuses.includes(answer.status)) {
    throw new Error(`The site answered ${answer.status}: ${answer.body.toString().slice(0, 300)}`);
  }
  return answer.body;
}

/** The cookies that the answer sets, as the value of a header. */
export function cookiesOf(answer: Answer): string {
  return (answer.headers['set-cookie'] ?? []).map((cookie) => cookie.split(';')[0]).join('; ');
}
