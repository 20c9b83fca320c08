// /skein/backups/node: this node's share of a backup or a restore. proto/backup_steps.proto is the contract.
import type { FastifyInstance } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import { Fields } from '../../../shared/json_fields.ts';
import type { JobData } from '../../../shared/protocol/backup.ts';
import type { JsonHandlers } from '../../../shared/wire/json_service.ts';
import { type BackupMethods, backupSteps } from '../../../shared/wire/methods/backup_steps.ts';
import { backupInvalid } from '../../../worker/backup/errors.ts';
import type { NodeBackups, SaveOrder } from '../../../worker/backup/node_backups.ts';
import type { RestoreWork } from '../../../worker/backup/unpack.ts';
import type { Backups } from '../../backup/backups.ts';
import type { NodeStep } from '../../backup/run.ts';
import { isFromManager } from '../client_name.ts';
import type { Followed } from '../remote/follow_node.ts';
import { body, callContext } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { withLines } from './lines.ts';

type Handlers = JsonHandlers<Pick<BackupMethods, NodeStep>>;
type PartOrder = BackupMethods['save']['request'];

export function nodeStepRoutes(app: FastifyInstance, backups: () => Backups, { log }: RouteTools): void {
  const serve = (step: NodeStep) =>
    withLines(log, (fields, followed) => take(handlersOf(backups().here, followed), step, fields));
  app.post('/skein/backups/node/save', serve('save'));
  app.post('/skein/backups/node/restore', serve('restore'));
  app.post('/skein/backups/node/permit', serve('permit'));
  app.post('/skein/backups/node/unlock', serve('unlock'));
  app.post('/skein/backups/node/unnamed', serve('unnamed'));
  app.post('/skein/backups/node/work', async (request, reply): Promise<BackupMethods['work']['answer']> => {
    if (!isFromManager(request.raw)) {
      throw new SkeinError('denied', 'managers-only', 'only the leader hands out this work');
    }
    const attempt = backupSteps.readRequest('work', body(request, 'Attempt'));
    return { failure: await backups().work(attempt, callContext(reply).signal) };
  });
}

function take<Step extends NodeStep>(handlers: Handlers, step: Step, json: Fields) {
  return handlers[step](backupSteps.readRequest(step, json));
}

function handlersOf(here: NodeBackups, { signal, tell }: Followed): Handlers {
  const work: RestoreWork = {
    signal,
    onProgress: (Progress) => tell({ Progress }),
    onNote: (Note) => tell({ Note }),
  };
  return {
    save: async (order) => here.save(saveOrderOf(order), work),
    restore: async (order) => ({ aside: await here.restore(order, work, () => tell({ Ready: true })) }),
    permit: async ({ operation }) => {
      here.permits.permit(operation);
      return {};
    },
    unlock: async ({ target }) =>
      here
        .open(target)
        .unlock(signal)
        .then(() => ({})),
    unnamed: async () => ({ volumes: await here.unnamed() }),
  };
}

function saveOrderOf(order: PartOrder): SaveOrder {
  if (order.names.length === 0) {
    throw backupInvalid('name what to save');
  }
  const kind = new Fields(order, 'Backup').word('kind', ['files', 'dump', 'image']);
  return { ...order, kind, data: order.data.map(jobDataOf) };
}

function jobDataOf({ expected, ...data }: PartOrder['data'][number]): JobData {
  if (expected === undefined) {
    return data;
  }
  const accepts = new Fields(expected, 'Expected').word('accepts', ['marked', 'unmarked']);
  return { ...data, expected: { ...expected, accepts } };
}
