// Asks the leader whether a client with the role `deploy` may do something, before the daemon or the client begins it.
import type { FastifyReply } from 'fastify';
import { outsideStacks } from '../../../shared/access/errors.ts';
import { excessesAmong, knowingOnly, refuseExcesses, scopeOf } from '../../../shared/access/excess.ts';
import { volumeReach } from '../../../shared/access/reach/mounts.ts';
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Intent } from '../../../shared/protocol/access.ts';
import type { CreateVolume, LocalVolume } from '../../../worker/volume/api.ts';
import type { ClusterBackend } from '../backend.ts';
import { callContext } from '../request.ts';
import { limitedCallerOf } from './caller.ts';

export const NO_INTENT: Intent = {
  services: [],
  removedServices: [],
  networks: [],
  secrets: [],
  configs: [],
  volumes: [],
};

/** @param read is called only for a client with fewer rights */
export async function judgeIntent(
  node: ClusterBackend['node'],
  reply: FastifyReply,
  read: () => Partial<Intent>,
): Promise<void> {
  if (limitedCallerOf(reply.request.raw) !== undefined) {
    await node.access().judge({ ...NO_INTENT, ...read() }, callContext(reply));
  }
}

/** One error names all that the checks refuse. */
export async function refuseTogether(checks: readonly Promise<void>[]): Promise<void> {
  const errors = (await Promise.allSettled(checks))
    .filter((one) => one.status === 'rejected')
    .map(({ reason }) => reason);
  const other = errors.find((error) => !(error instanceof SkeinError && error.kind === 'denied'));
  if (errors.length > 0) {
    throw (
      other ?? new SkeinError('denied', errors[0].code, [...new Set(errors.map(errorMessage))].join('\n'))
    );
  }
}

/** @param existing the request returns or changes this volume */
export async function judgeNewVolume(
  node: ClusterBackend['node'],
  reply: FastifyReply,
  { driver = '', ...asked }: CreateVolume,
  existing: () => Promise<Pick<LocalVolume, 'labels'> | undefined>,
): Promise<void> {
  const caller = limitedCallerOf(reply.request.raw);
  if (caller === undefined) {
    return;
  }
  const rights = { grant: caller.grant.spec, allowances: caller.allowances };
  const scope = scopeOf(asked, rights, knowingOnly([]));
  const subject = `volume ${asked.name}`;
  if (scope.stack === '') {
    const message = `${subject} belongs to no stack, so only an admin can make it: give it the label ${STACK_LABEL}=STACK`;
    throw new SkeinError('denied', 'outside-stacks', message);
  }
  const requireOwn = (stack: string) => {
    if (!scope.isOwn(stack)) {
      throw outsideStacks(rights.grant, subject, stack);
    }
  };
  requireOwn(scope.stack);
  const reaches = volumeReach({ ...asked, driver }, scope);
  refuseExcesses(rights.grant, excessesAmong(reaches, subject, scope.stack, rights));
  requireOwn(stackOf((await existing()) ?? asked));
  // Only the leader knows whether a stack with a longer name has this volume.
  if (reaches.every(({ kind }) => kind !== 'volume')) {
    await judgeIntent(node, reply, () => ({ volumes: [asked.name] }));
  }
}
