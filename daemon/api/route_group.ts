// The shape of a group of routes: a function that registers its calls. Its second parameter is an interface of its own,
// which names what these calls need of the daemon. `routes.ts` lists all groups.
import type { FastifyInstance } from 'fastify';
import type { Logger } from '../../shared/log.ts';
import type { Random } from '../../shared/random.ts';
import type { Recorder } from './audit/recorder.ts';
import type { Upgrades } from './upgrades.ts';

export interface RouteTools {
  readonly log: Logger;
  /** For names that the client leaves to the daemon. */
  readonly random: Random;
  readonly recorder: Pick<Recorder, 'noteRefusal'>;
  /** For calls whose connection leaves HTTP. */
  readonly upgrades: Upgrades;
}

export type RouteGroup<Backend> = (app: FastifyInstance, backend: Backend, tools: RouteTools) => void;
