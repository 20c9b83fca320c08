// What the gate has decided about a request of the roles view and deploy. The forwarder reads it.
import type { IncomingMessage } from 'node:http';
import type { Id } from '../../../shared/model/meta.ts';
import type { Caller } from './caller.ts';
import type { RouteRule } from './route_rules.ts';

export interface Admission {
  readonly caller: Caller;
  readonly rule: RouteRule;
  /** Of the request's object. Empty if it has none, or if the scope has not looked. */
  readonly stack: string;
  /** The node that has the checked object. Undefined: the URL says where the request goes. */
  readonly nodeId: Id | undefined;
}

const ADMISSION = Symbol('admission');

export function admit(request: IncomingMessage, admission: Admission): void {
  Reflect.set(request, ADMISSION, admission);
}

/** Undefined for a client with all rights, and for a path without a route. */
export function admissionOf(request: IncomingMessage): Admission | undefined {
  return Reflect.get(request, ADMISSION);
}
