// Gives the audit one line for each change and each refusal. Only the manager that the client has called writes it, also if
// another node does the work. A read that is allowed costs nothing here.
import type { IncomingMessage } from 'node:http';
import { hostname } from 'node:os';
import { TLSSocket } from 'node:tls';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { REFUSALS } from '../../../shared/access/errors.ts';
import { AS_HEADER, GRANT_NAME } from '../../../shared/api/access.ts';
import type { AuditLine } from '../../../shared/api/audit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { fieldOf } from '../../../shared/json_fields.ts';
import type { AccessBook } from '../../access/access_book.ts';
import type { AuditFiles } from '../../access/audit_files.ts';
import { callerOf, keyHolderOf } from '../access/caller.ts';
import { isFromManager, ownName } from '../client_name.ts';
import type { RemoteBackend } from '../remote/remote_containers.ts';
import { Query } from '../request.ts';
import type { RoutedUpgrade } from '../upgrades.ts';
import { isKept } from './actions.ts';
import { errorOf, noteError } from './call_error.ts';
import { shown } from './shown.ts';
import {
  actionIn,
  type Call,
  callOf,
  isTrial,
  detailOf,
  lookUp,
  namesIn,
  type Subject,
  stackIn,
} from './subject.ts';

/** A call that lasts longer gets its line now, because it may run for days. If it then fails, it gets a second one. */
const BEGUN_MS = 5_000;

export interface AuditBackend extends RemoteBackend {
  readonly accessBook: AccessBook;
  readonly auditFiles: AuditFiles;
}

type Ending = Pick<AuditLine, 'Outcome'> & { readonly reason?: string };

interface Entry {
  readonly request: IncomingMessage;
  readonly client: Pick<AuditLine, 'Time' | 'Who' | 'Via' | 'As'>;
  /** Read when the line is written, because the body comes after the request's head. */
  readonly call: () => Call;
  subject?: Subject | undefined;
  answer?: unknown;
}

export class Recorder {
  private readonly backend: AuditBackend;
  private readonly entries = new WeakMap<FastifyRequest, Entry>();

  /** Its hooks must come before all that can refuse or forward a request. */
  constructor({ backend }: { readonly backend: AuditBackend }, app: FastifyInstance) {
    this.backend = backend;
    app.addHook('onRequest', (request, reply, done) => {
      const path = request.routeOptions.url;
      if (path !== undefined && isKept({ method: request.method, path }) && !isFromManager(request.raw)) {
        this.follow(request, reply);
      }
      done();
    });
    app.addHook('onError', (request, _reply, error, done) => {
      noteError(request.raw, error);
      // docker repeats a refused ping, and then makes its call all the same.
      if (!this.entries.has(request) && !request.is404 && request.routeOptions.url !== '/_ping') {
        this.writeIfRefused(request.raw, () => callOf(request), error);
      }
      done();
    });
    app.addHook('preSerialization', (request, _reply, answer, done) => {
      const entry = this.entries.get(request);
      if (entry !== undefined) {
        entry.answer = answer;
      }
      done(null, answer);
    });
  }

  /** Finds the name of what a request is about to remove. Call it after the gate, and before the forwarder. */
  nameRemovals(app: FastifyInstance): void {
    app.addHook('onRequest', (request, _reply, done) => {
      const entry = request.method === 'DELETE' ? this.entries.get(request) : undefined;
      if (entry === undefined) {
        done();
        return;
      }
      void lookUp(this.backend, entry.call()).then((subject) => {
        entry.subject = subject;
        done();
      });
    });
  }

  /** @param serve admits the upgrade and answers it */
  async followUpgrade(
    { request, route, id, query }: RoutedUpgrade,
    serve: () => Promise<void>,
  ): Promise<void> {
    const call = { method: request.method ?? '', path: route, params: { id }, query };
    const isFollowed = route.startsWith('/') && isKept(call) && !isFromManager(request);
    const end = isFollowed ? this.begin(this.entryOf(request, () => call)) : undefined;
    try {
      await serve();
      end?.({ Outcome: 'done' });
    } catch (error) {
      if (end === undefined) {
        this.writeIfRefused(request, () => call, error);
      } else {
        end(endingOf(request, error));
      }
      throw error;
    }
  }

  /** For a refusal within a connection that has left HTTP, as those of buildx have. */
  noteRefusal(request: IncomingMessage, route: string, error: unknown): void {
    const query = new Query({ query: {} });
    this.writeIfRefused(
      request,
      () => ({ method: request.method ?? '', path: route, params: {}, query }),
      error,
    );
  }

  private follow(request: FastifyRequest, { raw: response }: FastifyReply): void {
    const entry = this.entryOf(request.raw, () => callOf(request));
    this.entries.set(request, entry);
    const end = this.begin(entry);
    response.once('close', () => {
      const error = errorOf(request.raw);
      if (error !== undefined && response.headersSent) {
        end(endingOf(request.raw, error));
      } else if (response.statusCode >= 400) {
        end({ Outcome: 'failed', reason: `status ${response.statusCode}` });
      } else {
        end({ Outcome: response.writableEnded ? 'done' : 'begun' });
      }
    });
  }

  /** @returns the function to call when the call has ended */
  private begin(entry: Entry): (ending: Ending) => void {
    let hasLine = false;
    const timer = systemClock.after(BEGUN_MS, () => {
      hasLine = true;
      this.write(entry, { Outcome: 'begun' });
    });
    return (ending) => {
      timer.cancel();
      if (!hasLine || ending.reason !== undefined) {
        this.write(entry, ending);
      }
    };
  }

  private writeIfRefused(request: IncomingMessage, call: () => Call, error: unknown): void {
    const ending = endingOf(request, error);
    if (ending.Outcome === 'refused') {
      this.write(this.entryOf(request, call), ending);
    }
  }

  /** The kernel names the client only while it is connected. */
  private entryOf(request: IncomingMessage, call: () => Call): Entry {
    const holder = keyHolderOf(request);
    const otherWay = request.socket instanceof TLSSocket ? 'tls' : 'socket';
    const asked = String(request.headers[AS_HEADER] ?? '');
    const client = {
      Time: new Date(this.backend.accessBook.now()).toISOString(),
      Who: holder ?? ownName(request),
      Via: holder === undefined ? otherWay : 'ssh',
      As: GRANT_NAME.test(asked) ? asked : '',
    } as const;
    return { request, client, call };
  }

  private write(entry: Entry, ending: Ending): void {
    const { accessBook, auditFiles } = this.backend;
    const call = entry.call();
    if (accessBook.standing !== 'no-manager' && (ending.Outcome === 'refused' || !isTrial(call))) {
      const grant = keyHolderOf(entry.request) ?? callerOf(entry.request)?.grant.spec.name;
      auditFiles.add(grant === undefined ? 'local' : `grant-${grant}`, this.lineOf(entry, call, ending));
    }
  }

  private async lineOf(entry: Entry, call: Call, { Outcome, reason }: Ending): Promise<AuditLine> {
    const { Time, Who, Via, As } = entry.client;
    // A grant that has ended must not cause work for the leader.
    const isKnown = Outcome !== 'refused' || callerOf(entry.request) !== undefined;
    const subject = entry.subject ?? (isKnown ? await lookUp(this.backend, call) : undefined);
    const stack = subject?.stack ?? stackIn(call);
    const made = [fieldOf(entry.answer, 'Name'), fieldOf(entry.answer, 'Id')].find(
      (one) => one !== undefined,
    );
    return {
      Time,
      Manager: hostname(),
      Who,
      Via,
      As,
      Action: actionIn(call),
      Object: shown(subject?.name ?? (namesIn(call).join(' ') || String(made ?? stack))),
      Stack: shown(stack),
      Outcome,
      Detail: shown(reason ?? detailOf(call, entry.answer)),
    };
  }
}

/** Of other errors only the code is kept, because their messages may quote a spec. */
function endingOf(request: IncomingMessage, error: unknown): Ending {
  if (!(error instanceof SkeinError)) {
    return { Outcome: 'failed', reason: 'error' };
  }
  const hasGrant = keyHolderOf(request) !== undefined || request.headers[AS_HEADER] !== undefined;
  return hasGrant && REFUSALS.includes(error.code)
    ? { Outcome: 'refused', reason: error.message }
    : { Outcome: 'failed', reason: error.code };
}
