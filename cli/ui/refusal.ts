// How the page's server says no to a browser.
import { ApiError } from '../client/client.ts';
import { messageOf } from '../errors.ts';

export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.name = 'Refusal';
    this.status = status;
  }
}

/** The daemon's refusals keep their status. Any other error means that the daemon was not reached. */
export function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) {
    return error;
  }
  if (error instanceof Error && 'code' in error && error.code === 'ECONNRESET') {
    return new Refusal(502, 'The daemon ended the connection.');
  }
  return error instanceof ApiError
    ? new Refusal(error.status, error.message.replace(/^Error response from daemon: /, ''))
    : new Refusal(502, messageOf(error));
}

/** Ids become parts of paths of the daemon's API, so they have only letters and digits. */
export function checkedId(value: unknown): string {
  if (typeof value !== 'string' || !/^[a-z0-9]{1,64}$/.test(value)) {
    throw new Refusal(400, 'the request needs the id of a service, task or node');
  }
  return value;
}

export function jsonFields(text: string): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(text) };
  } catch {
    throw new Refusal(400, 'the request is not JSON');
  }
}
