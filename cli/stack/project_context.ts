// Sends a command to the context that its project names. A flag or variable that names another cluster is an error,
// because either of the two may be the mistake.
import { contextEndpoint, DEFAULT_HOST, type Endpoint, PLAIN_OPTIONS } from '../client/host.ts';
import type { Context } from '../context.ts';
import { ContextStore, DEFAULT_CONTEXT, noSuchContext } from '../contexts/store.ts';
import { CliError } from '../errors.ts';
import type { ProjectContext } from './compose/project.ts';

/** Must come before the command's first call to the daemon. It may be repeated. */
export function followProject({ api, env }: Context, wish: ProjectContext | undefined): void {
  if (wish === undefined) {
    return;
  }
  const { endpoint } = api;
  const { name, place } = wish;
  const store = new ContextStore(env);
  if (name !== DEFAULT_CONTEXT && !store.names().includes(name)) {
    throw new CliError(`${place} names this project's context, but ${noSuchContext(name).message}`);
  }
  if (endpoint.source === 'current' || endpoint.source === 'default') {
    api.redirect(contextEndpoint(name, 'project', endpoint.options ?? PLAIN_OPTIONS, env));
    return;
  }
  const addresses = name === DEFAULT_CONTEXT ? [DEFAULT_HOST] : store.read(name).Addresses;
  if (endpoint.kind === 'context' ? endpoint.name !== name : !addresses.includes(endpoint.address)) {
    const said = endpoint.kind === 'context' ? endpoint.name : endpoint.address;
    const cure = isTyped(endpoint) ? 'Leave it out' : 'Unset it';
    throw new CliError(
      `${place} names the context ${name} for this project, but ${endpoint.source} names ${said}. ${cure}, or change the project's context`,
    );
  }
}

/** A flag on the command line has chosen the cluster. */
export function isTyped({ source }: Endpoint): boolean {
  return source === '-H' || source === '--context';
}
