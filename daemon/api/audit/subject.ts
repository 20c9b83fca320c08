// Finds what a call is about: the name of its object, its stack, and a few details. It reads only fields that it names,
// because bodies, headers and queries hold secrets.
import type { FastifyRequest } from 'fastify';
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { fieldOf } from '../../../shared/json_fields.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Annotations } from '../../../shared/model/meta.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import { findContainer } from '../containers/find_container.ts';
import { type RemoteBackend, RemoteContainers } from '../remote/remote_containers.ts';
import { Query } from '../request.ts';
import { actionOf, type Route } from './actions.ts';

/** A removal waits for the name of its object, and without a leader that does not come. */
const LOOK_UP_MS = 1_000;
const QUERY_NAMES = ['name', 'container', 'fromImage', 'repo', 'tag', 't'];
const BODY_NAMES = ['Name', 'Container', 'Names'];
const MAX_NAMES = 10;

export interface Call extends Route {
  readonly params: unknown;
  readonly query: Query;
  /** Undefined if the call was refused or forwarded before its body was read. */
  readonly body?: unknown;
}

export interface Subject {
  readonly name: string;
  readonly stack: string;
}

export function callOf(request: FastifyRequest): Call {
  const { method, params, body } = request;
  return { method, path: request.routeOptions.url ?? '', params, query: new Query(request), body };
}

export function actionIn(call: Call): string {
  const isImport = call.path === '/images/create' && call.query.string('fromImage') === '';
  return isImport ? 'image import' : actionOf(call, String(fieldOf(call.params, '*') ?? ''));
}

/** Other routes ignore the parameter, so no call can hide by it. */
export function isTrial({ path, query }: Call): boolean {
  const withTrial = ['/skein/volumes/release', '/skein/volumes/use', '/skein/mirrors/promote'];
  return withTrial.includes(path) && query.boolean('dryRun');
}

/** All that the call names, as the client wrote it. */
export function namesIn({ params, query, body }: Call): readonly string[] {
  const names = [
    ...['id', 'name', '*'].map((name) => fieldOf(params, name)),
    ...QUERY_NAMES.flatMap((name) => query.strings(name)),
    ...BODY_NAMES.flatMap((name) => texts(fieldOf(body, name))),
  ];
  return [...new Set(texts(names))];
}

export function stackIn({ path, params, query, body }: Call): string {
  const inPath = path.startsWith('/skein/stacks/') ? fieldOf(params, 'name') : undefined;
  return texts([inPath, query.string('stack'), fieldOf(fieldOf(body, 'Labels'), STACK_LABEL)])[0] ?? '';
}

export function detailOf({ path, query, body }: Call, answer: unknown): string {
  switch (path) {
    case '/containers/:id/archive':
      return query.string('path');
    case '/skein/access/grants':
      return texts([fieldOf(body, 'Role'), ...texts(fieldOf(body, 'Stacks'))]).join(' ');
    case '/skein/access/allowances':
      return texts([query.string('kind'), query.string('value')]).join('=');
    case '/skein/stacks/:name':
      return query.boolean('underWay') ? 'the removal is under way' : '';
    case '/skein/volumes/moves':
      return texts(['to', fieldOf(body, 'To')]).join(' ');
    case '/skein/volumes/use':
      return texts(fieldOf(body, 'Node'))
        .map((node) => `on ${node}`)
        .join('');
    case '/skein/mirrors':
      return ['Off', 'Force']
        .filter((name) => fieldOf(body, name) === true)
        .join(' ')
        .toLowerCase();
    case '/skein/stacks/:name/rollouts': {
      const number = fieldOf(answer, 'Release');
      const [cause, changes] = ['Cause', 'Changes'].map((name) => fieldOf(fieldOf(body, 'Release'), name));
      return texts([number && `release ${number}`, cause !== 'deploy' && cause, changes]).join(', ');
    }
    default:
      return '';
  }
}

/** Clients name most objects by id. Undefined if the path has none, or if it is not found in time. */
export async function lookUp(backend: RemoteBackend, { path, params }: Call): Promise<Subject | undefined> {
  const [, kind] = /^(?:\/skein)?\/(\w+)\/:id/.exec(path) ?? [];
  const ref = fieldOf(params, 'id');
  if (kind === undefined || typeof ref !== 'string') {
    return undefined;
  }
  const found = await withTimeLimit({ clock: systemClock, limitMs: LOOK_UP_MS }, (signal) =>
    find(backend, kind, ref, { peer: { kind: 'local' }, signal }),
  ).catch(() => undefined);
  return found && { name: found.name, stack: stackOf(found) };
}

async function find(
  backend: RemoteBackend,
  kind: string,
  ref: string,
  context: CallContext,
): Promise<Annotations | undefined> {
  const control = () => backend.node.control();
  switch (kind) {
    case 'containers':
      return findAnyContainer(backend, ref, context);
    case 'services':
      return (await control().getService({ ref, insertDefaults: false }, context)).spec;
    case 'tasks':
      return control().getTask({ ref }, context);
    case 'secrets':
      return (await control().getSecret({ ref }, context)).spec;
    case 'configs':
      return (await control().getConfig({ ref }, context)).spec;
    case 'networks':
      return (await control().getNetwork({ ref }, context)).spec;
    case 'nodes':
      return { name: (await control().getNode({ ref }, context)).description?.hostname ?? ref, labels: {} };
    case 'operations':
      return { name: (await control().getOperation({ ref, after: '' }, context)).subject, labels: {} };
    default:
      return undefined;
  }
}

async function findAnyContainer(
  backend: RemoteBackend,
  ref: string,
  context: CallContext,
): Promise<Annotations | undefined> {
  const task = await new RemoteContainers(backend).taskElsewhere(ref, context);
  if (task !== undefined) {
    return task;
  }
  const found = findContainer(backend, ref);
  return found instanceof PlainContainer
    ? { name: found.record.name, labels: {} }
    : backend.taskContainers.taskOf(found);
}

/** The first texts of a value or a list that are not empty. */
function texts(values: unknown): readonly string[] {
  const all: readonly unknown[] = Array.isArray(values) ? values : [values];
  return all
    .filter((value): value is string => typeof value === 'string' && value !== '')
    .slice(0, MAX_NAMES);
}
