// /skein/volumes/steps/{id}: the leader's steps of a move on this node. Only a manager's channel may call them.
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import { isId } from '../../../shared/ids.ts';
import type { Fields } from '../../../shared/json_fields.ts';
import { checkedOffer } from '../../../shared/move_offer.ts';
import type { Round } from '../../../shared/protocol/move_steps.ts';
import type { JsonHandlers } from '../../../shared/wire/json_service.ts';
import { type MoveMethods, moveSteps } from '../../../shared/wire/methods/move_steps.ts';
import { badVolume } from '../../../worker/volume/errors.ts';
import type { VolumeMoves } from '../../../worker/volume/move/volume_moves.ts';
import { VOLUME_NAME } from '../../../worker/volume/volume_records.ts';
import { isFromManager } from '../client_name.ts';
import { body, callContext, parameter } from '../request.ts';
import type { RouteTools } from '../route_group.ts';

export interface MoveStepBackend {
  readonly volumeMoves: VolumeMoves;
}

export function moveStepRoutes(
  app: FastifyInstance,
  { volumeMoves }: MoveStepBackend,
  { upgrades }: RouteTools,
): void {
  app.post('/skein/volumes/steps/:id', async (request, reply) => {
    requireManager(request.raw);
    const json = body(request, 'Step');
    const handlers = handlersOf(volumeMoves, parameter(request, 'id'), callContext(reply).signal);
    return take(handlers, json.word('step', moveSteps.methods), json);
  });

  upgrades.add('GET', '/skein/volumes/steps/:id/pipe', ({ request, socket, id, query }) => {
    requireManager(request);
    volumeMoves.grants.attach({ id, round: Number(query.string('round')) }, socket);
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
  });
}

function take<Step extends keyof MoveMethods>(handlers: JsonHandlers<MoveMethods>, step: Step, json: Fields) {
  return handlers[step](moveSteps.readRequest(step, json));
}

function handlersOf(moves: VolumeMoves, id: string, signal: AbortSignal): JsonHandlers<MoveMethods> {
  const { source, target } = moves;
  const roundOf = ({ round, names }: Omit<Round, 'id'>): Round => {
    if (!isId(id) || names.length === 0 || !names.every((name) => VOLUME_NAME.test(name))) {
      throw badVolume('a step needs the id of a move and the names of its volumes');
    }
    return { id, round, names };
  };
  const nothing = () => ({});
  return {
    offer: (asked) => source.offer(roundOf(asked), signal),
    accept: (asked) =>
      target
        .accept(roundOf(asked), checkedOffer(asked.offer, asked.names), asked.paths, signal)
        .then(nothing),
    mark: async (asked) => ({ time: await source.mark(roundOf(asked), asked.isFinal, signal) }),
    send: async (asked) => ({ isWhole: await source.send(roundOf(asked), asked, signal) }),
    receive: (asked) => target.receive(roundOf(asked), asked, signal).then(nothing),
    flush: (asked) => target.flush(roundOf(asked), asked.isFinal, signal).then(nothing),
    install: async (asked) => ({ names: await target.install(roundOf(asked)) }),
    confirm: (asked) => source.confirm(roundOf(asked), asked.since, signal).then(nothing),
    end: async (asked) => ({ names: await moves.end(roundOf(asked)) }),
  };
}

function requireManager(request: IncomingMessage): void {
  if (!isFromManager(request)) {
    throw new SkeinError(
      'denied',
      'managers-only',
      'only the leader takes this step: use `skein volume move`',
    );
  }
}
