// Checks of the bodies of requests that may go to another node. That node knows no grants, so the manager checks first.
import type { FastifyReply } from 'fastify';
import type { Id } from '../../../shared/model/meta.ts';
import type { Fields } from '../fields.ts';
import { unlessMissing } from '../logs/subject.ts';
import { callContext } from '../request.ts';
import { readVolume } from '../volumes/json/volume.ts';
import type { Caller } from './caller.ts';
import { judgeNewVolume } from './intents.ts';
import { requireAdmin } from './refusals.ts';
import { type ScopeBackend, volumeAt } from './scopes.ts';

interface Received {
  readonly caller: Caller;
  /** The node that the scope has found. */
  readonly nodeId: Id | undefined;
  readonly backend: ScopeBackend;
  readonly reply: FastifyReply;
}

export type BodyCheck = (json: Fields, received: Received) => Promise<void>;

export const refusePrivileged: BodyCheck = async (json, { caller }) => {
  if (json.boolean('Privileged')) {
    requireAdmin(caller, 'a privileged command');
  }
};

export const judgeVolume: BodyCheck = (json, { backend, reply, nodeId = '' }) => {
  const asked = readVolume(json, () => 'without-a-name');
  return judgeNewVolume(backend.node, reply, asked, () =>
    unlessMissing(volumeAt(nodeId, asked.name, backend, callContext(reply).signal)),
  );
};
