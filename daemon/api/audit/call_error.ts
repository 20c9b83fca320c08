// Remembers the error with which a request has failed. Its status does not tell, once progress has been sent.
import type { IncomingMessage } from 'node:http';

const ERROR = Symbol('error');

export function noteError(request: IncomingMessage, error: unknown): void {
  Reflect.set(request, ERROR, error);
}

export function errorOf(request: IncomingMessage): unknown {
  return Reflect.get(request, ERROR);
}
