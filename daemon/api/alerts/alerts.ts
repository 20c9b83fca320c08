// /skein/alerts: the channels, the open alerts and the mutes. The address of a channel goes in, and never comes out.
import type { FastifyInstance, FastifyReply } from 'fastify';
import type { AlertList } from '../../../shared/api/alerts.ts';
import { writeAlert, writeSubject } from '../../../shared/doctor/alert_json.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { CHANNEL_KINDS, NEVER_ENDS } from '../../../shared/model/alert.ts';
import type { AlertService, AlertStatus } from '../../../shared/protocol/alerts.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { ClusterBackend } from '../backend.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import { nameOldLeader } from '../swarm/advice.ts';

export function alertRoutes(app: FastifyInstance, { node }: ClusterBackend): void {
  const ask = <T>(reply: FastifyReply, call: (alerts: AlertService, context: CallContext) => Promise<T>) => {
    const context = callContext(reply);
    return call(node.alerts(), context).catch(nameOldLeader('`skein alert`', node.control(), context));
  };

  app.get('/skein/alerts', async (_request, reply) =>
    writeStatus(await ask(reply, (alerts, context) => alerts.getStatus(context))),
  );

  app.post('/skein/alerts/channels', async (request, reply) => {
    const fields = body(request, 'Channel');
    const spec = {
      name: fields.string('Name'),
      type: fields.word('Type', CHANNEL_KINDS),
      address: fields.string('Address'),
      rootPem: fields.string('RootCertificate'),
    };
    await ask(reply, (alerts, context) => alerts.addChannel(spec, context));
    return reply.code(201).send({ Name: spec.name });
  });

  app.delete('/skein/alerts/channels/:name', async (request, reply) => {
    await ask(reply, (alerts, context) => alerts.removeChannel({ ref: parameter(request, 'name') }, context));
    return reply.code(204).send();
  });

  app.post('/skein/alerts/channels/:name/test', async (request, reply) => {
    await ask(reply, (alerts, context) => alerts.testChannel({ ref: parameter(request, 'name') }, context));
    return reply.code(204).send();
  });

  app.post('/skein/alerts/mutes', async (request, reply) => {
    const fields = body(request, 'Mute');
    const subject = { kind: fields.string('Kind') || 'cluster', name: fields.string('Name') };
    const forMs = fields.boolean('Forever') ? NEVER_ENDS : Math.ceil(fields.durationMs('Duration'));
    if (forMs <= 0) {
      throw new SkeinError('invalid', 'bad-mute', 'a mute needs a duration above zero');
    }
    await ask(reply, (alerts, context) => alerts.mute({ subject, forMs }, context));
    return reply.code(204).send();
  });

  app.delete('/skein/alerts/mutes', async (request, reply) => {
    const query = new Query(request);
    const subject = { kind: query.string('kind') || 'cluster', name: query.string('name') };
    await ask(reply, (alerts, context) => alerts.mute({ subject, forMs: 0 }, context));
    return reply.code(204).send();
  });
}

function writeStatus({ channels, alerts, mutes }: AlertStatus): AlertList {
  return {
    Channels: channels.map(({ name, type, waiting, error, failingSince }) => ({
      Name: name,
      Type: type,
      Waiting: waiting,
      ...(error !== '' && { Failure: { Since: new Date(failingSince).toISOString(), Reason: error } }),
    })),
    Alerts: alerts.map(writeAlert),
    Mutes: mutes.map(({ subject, until }) => ({
      Subject: writeSubject(subject),
      Until: new Date(until).toISOString(),
      ...(until === NEVER_ENDS && { Forever: true }),
    })),
  };
}
