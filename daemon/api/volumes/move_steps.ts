// /skein/volumes/steps/{id}: the leader's steps of a move on this node. Only a manager's channel may call them.
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import { isId } from '../../../shared/ids.ts';
import type { Fields } from '../../../shared/json_fields.ts';
import { readOffer } from '../../../shared/move_offer.ts';
import type { Round } from '../../../shared/protocol/move_steps.ts';
import { badVolume } from '../../../worker/volume/errors.ts';
import type { VolumeMoves } from '../../../worker/volume/move/volume_moves.ts';
import { VOLUME_NAME } from '../../../worker/volume/volume_records.ts';
import { isFromManager } from '../client_name.ts';
import { body, callContext, parameter } from '../request.ts';
import type { RouteTools } from '../route_group.ts';

const STEPS = ['offer', 'accept', 'mark', 'send', 'receive', 'flush', 'install', 'confirm', 'end'] as const;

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
    const asked = body(request, 'Step');
    const round = {
      id: parameter(request, 'id'),
      round: asked.unsigned('round'),
      names: asked.strings('names'),
    };
    if (!isId(round.id) || round.names.length === 0 || !round.names.every((name) => VOLUME_NAME.test(name))) {
      throw badVolume('a step needs the id of a move and the names of its volumes');
    }
    return (await step(volumeMoves, round, asked, callContext(reply).signal)) ?? {};
  });

  upgrades.add('GET', '/skein/volumes/steps/:id/pipe', ({ request, socket, id, query }) => {
    requireManager(request);
    volumeMoves.grants.attach({ id, round: Number(query.string('round')) }, socket);
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
  });
}

async function step(moves: VolumeMoves, round: Round, asked: Fields, signal: AbortSignal): Promise<unknown> {
  const { source, target } = moves;
  const pass = {
    name: asked.string('name'),
    since: asked.unsigned('since'),
    isFinal: asked.boolean('isFinal'),
    isReceipt: asked.boolean('isReceipt'),
  };
  switch (asked.word('step', STEPS)) {
    case 'offer':
      return source.offer(round, signal);
    case 'accept':
      return target.accept(
        round,
        readOffer(asked.section('offer'), round.names),
        asked.strings('paths'),
        signal,
      );
    case 'mark':
      return { time: await source.mark(round, pass.isFinal, signal) };
    case 'send':
      return { isWhole: await source.send(round, pass, signal) };
    case 'receive':
      return target.receive(round, pass, signal);
    case 'flush':
      return target.flush(round, pass.isFinal, signal);
    case 'install':
      return { names: await target.install(round) };
    case 'confirm':
      return source.confirm(round, pass.since, signal);
    case 'end':
      return { names: await moves.end(round) };
  }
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
