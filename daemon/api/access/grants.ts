// /skein/access: the grants, the allowances, and what the client itself may do.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { amountsToRoot } from '../../../shared/access/allowances.ts';
import {
  type AccessList,
  type AddedGrantJson,
  type GrantJson,
  type OwnAccessJson,
  ROLES,
  type WarningsJson,
} from '../../../shared/api/access.ts';
import { SSH_PROBLEM_TEXTS } from '../../../shared/doctor/access_checks.ts';
import type { SshProblem } from '../../../shared/doctor/facts.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { naturalOrder } from '../../../shared/formats/units.ts';
import {
  type Allowance,
  allowancesAmong,
  type Grant,
  type GrantSpec,
  grantsAmong,
} from '../../../shared/model/access.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { AccessService } from '../../../shared/protocol/access.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { AccessBook } from '../../access/access_book.ts';
import type { ClusterBackend } from '../backend.ts';
import { authorName } from '../client_name.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import { nameOldLeader } from '../swarm/advice.ts';
import { callerOf } from './caller.ts';

export interface AccessBackend extends ClusterBackend {
  readonly accessBook: AccessBook;
  /** Why the keys of grants cannot log in on this node. */
  sshProblem(): Promise<SshProblem | undefined>;
}

export function accessRoutes(app: FastifyInstance, { node, accessBook, sshProblem }: AccessBackend): void {
  const ask = <T>(reply: FastifyReply, call: (access: AccessService, context: CallContext) => Promise<T>) => {
    const context = callContext(reply);
    return call(node.access(), context).catch(nameOldLeader('`skein access`', node.control(), context));
  };

  const listManagers = async (reply: FastifyReply): Promise<readonly Node[]> => {
    const nodes = await node.control().listNodes({ filters: { role: ['manager'] } }, callContext(reply));
    return nodes.filter(({ managerStatus }) => managerStatus !== undefined);
  };

  app.get('/skein/access/self', async (request): Promise<OwnAccessJson> => {
    const spec = callerOf(request.raw)?.grant.spec;
    return { Name: spec?.name ?? '', Role: spec?.role ?? 'admin', Stacks: spec?.stacks ?? ['*'] };
  });

  app.get('/skein/access', async (_request, reply): Promise<AccessList> => {
    const { records } = await ask(reply, (access, context) => access.list(context));
    return {
      Grants: grantsAmong(records)
        .map(writeGrant)
        .sort((one, other) => naturalOrder(one.Name, other.Name)),
      Allowances: allowancesAmong(records).map(({ stack, kind, value }) => ({
        Stack: stack,
        Kind: kind,
        Value: value,
      })),
    };
  });

  app.post('/skein/access/grants', async (request, reply) => {
    const fields = body(request, 'Grant');
    const ttlMs = fields.durationMs('TTL');
    if (ttlMs < 0) {
      throw new SkeinError('invalid', 'bad-spec', 'TTL is negative: leave it out for a grant without an end');
    }
    const spec = {
      name: fields.string('Name'),
      role: fields.word('Role', ROLES),
      stacks: fields.strings('Stacks'),
      sshKeys: fields.strings('SshKeys'),
      endsAt: ttlMs === 0 ? 0 : accessBook.now() + Math.ceil(ttlMs),
      createdBy: authorName(request.raw),
    };
    const managers = await listManagers(reply);
    await ask(reply, (access, context) => access.addGrant(spec, context));
    await accessBook.catchUp(() => accessBook.grants.has(spec.name));
    const problem = await sshProblem();
    return reply.code(201).send({
      Name: spec.name,
      Role: spec.role,
      ...writeEnd(spec),
      Managers: managers.map(({ managerStatus }) => managerStatus?.address.replace(/:\d+$/, '') ?? ''),
      Warnings:
        problem === undefined
          ? []
          : [`grants cannot log in on this manager. ${SSH_PROBLEM_TEXTS[problem].join(' Run as root: ')}`],
    } satisfies AddedGrantJson);
  });

  app.delete('/skein/access/grants/:name', async (request, reply): Promise<WarningsJson> => {
    const ref = parameter(request, 'name');
    const managers = await listManagers(reply);
    await ask(reply, (access, context) => access.removeGrant({ ref }, context));
    await accessBook.catchUp(() => !accessBook.grants.has(ref));
    const cutOff = managers.filter(({ managerStatus }) => managerStatus?.reachability === 'unreachable');
    return {
      Warnings: cutOff.map(
        ({ id, description }) =>
          `the leader does not reach manager ${description?.hostname ?? id}. If that host runs, it accepts ${ref} until it is back`,
      ),
    };
  });

  app.post('/skein/access/allowances', async (request, reply) => {
    const allowance = readAllowance(request);
    await ask(reply, (access, context) => access.allow(allowance, context));
    const { stack, kind, value } = allowance;
    const warning = `with ${value === '' ? kind : `${kind}=${value}`}, whoever deploys ${stack} can become root on the hosts, and so an admin`;
    return reply
      .code(201)
      .send({ Warnings: amountsToRoot(allowance) ? [warning] : [] } satisfies WarningsJson);
  });

  app.delete('/skein/access/allowances', async (request, reply) => {
    await ask(reply, (access, context) => access.disallow(readAllowance(request), context));
    return reply.code(204).send();
  });
}

function readAllowance(request: FastifyRequest): Allowance {
  const query = new Query(request);
  return { stack: query.string('stack'), kind: query.string('kind'), value: query.string('value') };
}

function writeGrant({ meta, spec }: Grant): GrantJson {
  return {
    Name: spec.name,
    Role: spec.role,
    Stacks: spec.stacks,
    SshKeys: spec.sshKeys,
    CreatedAt: new Date(meta.createdAt).toISOString(),
    CreatedBy: spec.createdBy,
    ...writeEnd(spec),
  };
}

function writeEnd({ endsAt }: GrantSpec): Pick<GrantJson, 'EndsAt'> {
  return endsAt === 0 ? {} : { EndsAt: new Date(endsAt).toISOString() };
}
