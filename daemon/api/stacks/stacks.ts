// /skein/stacks: stacks, their releases, and the rollouts that make them.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { ReleaseSummary } from '../../../shared/api/stack_history.ts';
import type { RolloutJson, StackJson, SubmittedJson } from '../../../shared/api/stacks.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Release } from '../../../shared/model/stack.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { GetStackRequest, StackView } from '../../../shared/protocol/stacks.ts';
import { imageRights } from '../images/image_rights.ts';
import { judgeIntent, refuseTogether } from '../access/intents.ts';
import { authorName } from '../client_name.ts';
import { timestamp } from '../fields.ts';
import { readSwarmNetwork } from '../networks/networks.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import { nameOldLeader } from '../swarm/advice.ts';
import { readConfigSpec, readSecretSpec } from '../swarm/json/secret.ts';
import { readServiceSpec } from '../swarm/json/service.ts';
import { type RolloutBackend, readRollout } from './rollout_request.ts';

export function stackRoutes(app: FastifyInstance, backend: RolloutBackend): void {
  const ask = <T>(
    reply: FastifyReply,
    call: (control: ControlService, context: CallContext) => Promise<T>,
  ) => {
    const control = backend.node.control();
    const context = callContext(reply);
    return call(control, context).catch(nameOldLeader('`skein stack`', control, context));
  };
  const getStack = (request: FastifyRequest, reply: FastifyReply) => {
    const query = new Query(request);
    const asked = {
      name: parameter(request, 'name'),
      isAwaited: query.boolean('awaited'),
      ...readPlace(query),
    };
    return ask(reply, (control, context) => control.getStack(asked, context));
  };

  app.get('/skein/stacks', async (_request, reply) =>
    (await ask(reply, (control, context) => control.listStacks(context))).map(writeStack),
  );

  app.get('/skein/stacks/:name', async (request, reply): Promise<StackJson> => {
    const stack = await getStack(request, reply);
    const commits = stack.releases.find(({ state }) => state !== 'failed')?.commits;
    return { ...writeStack(stack), ...(commits && { Commits: commits }) };
  });

  app.get('/skein/stacks/:name/releases', async (request, reply) =>
    (await getStack(request, reply)).releases.map(writeRelease),
  );

  app.get('/skein/stacks/:name/releases/:number', async (request, reply) => {
    const { name, releases } = await getStack(request, reply);
    const asked = parameter(request, 'number');
    const release = releases.find(({ number }) => String(number) === asked);
    if (release === undefined) {
      throw new SkeinError('not-found', 'not-found', `stack ${name} has no release ${asked}`);
    }
    const { spec } = await ask(reply, (control, context) => control.getConfig({ ref: release.id }, context));
    return { ...writeRelease(release), Specs: Buffer.from(spec.data).toString('base64') };
  });

  app.post('/skein/stacks/:name/rollouts', async (request, reply) => {
    const named = { stack: parameter(request, 'name'), author: authorName(request.raw) };
    const { operationId, release } = await ask(reply, async (control, context) => {
      const rollout = await readRollout(body(request, 'Rollout'), backend, context);
      return control.submitRollout({ ...rollout, ...named }, context);
    });
    return reply.code(201).send({ OperationID: operationId, Release: release } satisfies SubmittedJson);
  });

  app.post('/skein/dry-run/rights', async (request, reply) => {
    const rights = imageRights(backend, callContext(reply));
    if (rights !== undefined) {
      const json = body(request, 'Intent');
      const intent = {
        services: json.objects('Services').map(readServiceSpec),
        removedServices: json.strings('RemovedServices'),
        networks: json.objects('Networks').map((one) => readSwarmNetwork(one, backend)),
        secrets: json.objects('Secrets').map(readSecretSpec),
        configs: json.objects('Configs').map(readConfigSpec),
      };
      await refuseTogether([
        judgeIntent(backend.node, reply, () => intent),
        ...intent.services.map(({ task }) => rights.checkName(task.container.image)),
      ]);
    }
    return reply.code(204).send();
  });

  app.get('/skein/stacks/:name/rollouts/:id', async (request, reply): Promise<RolloutJson> => {
    const ref = parameter(request, 'id');
    const { stack, faults, isUndone } = await ask(reply, (control, context) =>
      control.getRollout({ ref }, context),
    );
    if (stack !== parameter(request, 'name')) {
      throw new SkeinError('not-found', 'not-found', `rollout ${ref} belongs to stack ${stack}`);
    }
    return {
      Stack: stack,
      Faults: faults.map(({ kind, subject, text, taskId }) => ({
        Kind: kind,
        Subject: subject,
        Text: text,
        TaskID: taskId,
      })),
      Undone: isUndone,
    };
  });

  app.delete('/skein/stacks/:name', async (request, reply) => {
    const removal = {
      name: parameter(request, 'name'),
      author: authorName(request.raw),
      isUnderWay: new Query(request).boolean('underWay'),
    };
    await ask(reply, (control, context) => control.removeStack(removal, context));
    return reply.code(204).send();
  });
}

function readPlace(query: Query): Pick<GetStackRequest, 'place' | 'waitedMs' | 'isLeaving'> {
  const place = query.string('place');
  const waited = query.string('waited');
  if (!/^[\w-]{0,64}$/.test(place) || !/^\d{0,9}$/.test(waited)) {
    const problem =
      'invalid place in the line: give ?place= up to 64 letters and digits, and ?waited= milliseconds';
    throw new SkeinError('invalid', 'bad-place', problem);
  }
  return { place, waitedMs: Number(waited), isLeaving: waited === '' };
}

function writeStack({ name, operationId, isBusy, isBehind, releases: [newest] }: StackView): StackJson {
  return {
    Name: name,
    OperationID: operationId,
    Busy: isBusy,
    ...(isBehind && { Behind: true }),
    ...(newest && { Release: writeRelease(newest) }),
  };
}

function writeRelease(release: Release): ReleaseSummary {
  return {
    ID: release.id,
    Release: release.number,
    CreatedAt: timestamp(release.meta.createdAt),
    State: release.state,
    Cause: release.cause,
    Changes: release.changes,
    Author: release.author,
    Commit: release.origin.commit,
    Modified: release.origin.isModified,
    OperationID: release.operationId,
  };
}
