// Applies `route_rules.ts` to the requests of the roles view and deploy. It decides before the forwarder, and before the body
// is read. It then writes the URL anew from what it has checked, so no later reader can understand it otherwise.
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { needsRole } from '../../../shared/access/errors.ts';
import { isAtLeast } from '../../../shared/api/access.ts';
import { BoundedMap } from '../../../shared/bounded_map.ts';
import { assert, SkeinError } from '../../../shared/errors.ts';
import { fieldOf } from '../../../shared/json_fields.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { RemoteContainers } from '../remote/remote_containers.ts';
import { body, callContext, Query } from '../request.ts';
import type { RoutedUpgrade } from '../upgrades.ts';
import { admissionOf, admit } from './admission.ts';
import { type Caller, limitedCallerOf, peerOf } from './caller.ts';
import { ruleOf } from './route_rules.ts';
import type { ScopeBackend } from './scopes.ts';

/** Clients use the id of a new command at once. */
const MAX_COMMANDS = 10_000;
const MAKES_COMMAND = '/containers/:id/exec';

interface Routed {
  readonly request: IncomingMessage;
  /** Such as `/containers/:id/json`. */
  readonly route: string;
  readonly params: Readonly<Record<string, string>>;
  readonly query: Query;
  readonly context: () => CallContext;
}

export class Gate {
  private readonly backend: ScopeBackend;
  private readonly remote: RemoteContainers;
  private readonly commands = new BoundedMap<string, Id>(MAX_COMMANDS);
  private readonly shown = new WeakSet<FastifyRequest>();

  /** Its hooks must come after `identify`, and before those of the forwarder. */
  constructor({ backend }: { readonly backend: ScopeBackend }, app: FastifyInstance) {
    this.backend = backend;
    this.remote = new RemoteContainers(backend);
    app.addHook('onRequest', (request, reply, done) => {
      const caller = limitedCallerOf(request.raw);
      if (caller === undefined || request.is404) {
        done();
      } else {
        this.admitRequest(caller, request, reply).then(() => done(), done);
      }
    });
    app.addHook('preHandler', (request, reply, done) => {
      const admission = admissionOf(request.raw);
      if (admission?.rule.checkBody === undefined) {
        done();
      } else {
        const received = { ...admission, backend, reply };
        admission.rule.checkBody(body(request, 'Request'), received).then(() => done(), done);
      }
    });
    app.addHook('preSerialization', (request, reply, answer, done) => {
      this.noteCommand(request, answer);
      done(null, this.isToHide(request, reply) ? this.hide(request, answer) : answer);
    });
    app.addHook('onSend', (request, reply, text, done) => {
      if (this.isToHide(request, reply)) {
        assert(typeof text === 'string', 'an answer with a shape is JSON, and no stream');
        done(null, JSON.stringify(this.hide(request, JSON.parse(text))));
      } else {
        done(null, text);
      }
    });
  }

  /** @returns the upgrade as it was checked */
  async admitUpgrade(upgrade: RoutedUpgrade): Promise<RoutedUpgrade> {
    const { request, socket, route, id, query } = upgrade;
    const caller = limitedCallerOf(request);
    if (caller === undefined) {
      return upgrade;
    }
    const gone = new AbortController();
    socket.once('close', () =>
      gone.abort(new SkeinError('unavailable', 'client-gone', 'the client is gone')),
    );
    const context = () => ({ peer: peerOf(request), signal: gone.signal });
    const { params, url } = await this.check(caller, { request, route, params: { id }, query, context });
    return { ...upgrade, id: params['id'] ?? '', url };
  }

  private async admitRequest(caller: Caller, request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const { params, url } = await this.check(caller, {
      request: request.raw,
      route: request.routeOptions.url ?? '',
      params: Object(request.params),
      query: new Query(request),
      context: () => callContext(reply),
    });
    request.params = params;
    request.raw.url = url;
  }

  private async check(caller: Caller, { request, route, params, query, context }: Routed) {
    const { method = '' } = request;
    const rule = ruleOf(method, route, params['*']);
    if (!isAtLeast(caller.grant.spec.role, rule.role)) {
      throw needsRole(caller.grant.spec, rule.role, `${method} ${route}`);
    }
    if (query.strings('node').length > 1) {
      throw new SkeinError('invalid', 'bad-node', 'give the parameter node once');
    }
    const key = 'id' in params ? 'id' : 'name';
    const { backend, remote, commands } = this;
    const asked = { caller, ref: params[key] ?? '', query, context, backend, remote, commands };
    const found = typeof rule.scope === 'function' ? await rule.scope(asked) : {};
    const nodeId = rule.scope === 'route' ? backend.node.status().nodeId : found.nodeId;
    admit(request, { caller, rule, stack: found.stack ?? '', nodeId });
    const checked = found.ref === undefined ? params : { ...params, [key]: found.ref };
    return { params: checked, url: `${pathOf(route, checked)}${query.text()}` };
  }

  private isToHide(request: FastifyRequest, { statusCode }: FastifyReply): boolean {
    const shows = admissionOf(request.raw)?.rule.shows;
    return typeof shows === 'function' && statusCode < 300 && !this.shown.has(request);
  }

  private hide(request: FastifyRequest, answer: unknown): unknown {
    const admission = admissionOf(request.raw);
    assert(typeof admission?.rule.shows === 'function', 'the route has a shape');
    this.shown.add(request);
    return admission.rule.shows(answer, admission.caller.grant.spec, admission.stack);
  }

  private noteCommand(request: FastifyRequest, answer: unknown): void {
    const grantId = admissionOf(request.raw)?.caller.grant.id;
    if (grantId !== undefined && request.routeOptions.url === MAKES_COMMAND) {
      const id = fieldOf(answer, 'Id');
      if (typeof id === 'string') {
        this.commands.set(id, grantId);
      }
    }
  }
}

function pathOf(route: string, params: Routed['params']): string {
  return route.replace(/:(\w+)|\*/g, (_match, name: string | undefined) =>
    name === undefined
      ? (params['*'] ?? '').split('/').map(encodeURIComponent).join('/')
      : encodeURIComponent(params[name] ?? ''),
  );
}
