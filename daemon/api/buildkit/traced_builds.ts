// POST /build?version=2, as dockerode and docker before 23 call it. The options are those of the classic builder, but a session
// may bring files and secrets, and the answer has BuildKit's status messages.
import { finished } from 'node:stream/promises';
import type { Readable } from 'node:stream';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { newId } from '../../../shared/ids.ts';
import type { Logger } from '../../../shared/log.ts';
import { codecOf, type Received } from '../../../shared/wire/buildkit.ts';
import type { BuildRequest } from '../../../worker/build/api.ts';
import { Fields } from '../fields.ts';
import { isGiven, jsonOf, readBuild } from '../images/json/build.ts';
import { callContext, Query } from '../request.ts';
import { answerWithProgress, type SendLine } from '../streams/progress.ts';
import { withUpload } from '../streams/upload.ts';
import { buildCancelled, clientFailed } from './errors.ts';
import { offersOf } from './frontend_options.ts';
import { Meetings } from './meetings.ts';
import { type BuildKitDependencies, NO_CACHE_FROM, tellClient } from './open_build.ts';
import { readOutput } from './outputs.ts';
import { clientFolder } from './read_folder.ts';
import type { Session } from './session.ts';
import { StatusFeed } from './status_feed.ts';

/** Values of `remote`: the context is a folder of the session, or the body of a second request. */
const IN_SESSION = 'client-session';
const IN_UPLOAD = 'upload-request';

export class TracedBuilds {
  private readonly dependencies: BuildKitDependencies & { readonly log: Logger };
  private readonly running: Meetings<ChildAbort>;
  private readonly uploads: Meetings<Readable>;

  constructor(dependencies: TracedBuilds['dependencies']) {
    this.dependencies = dependencies;
    this.running = new Meetings(dependencies.clock, 'build');
    this.uploads = new Meetings(dependencies.clock, 'upload');
  }

  cancel(id: string): void {
    this.running.find(id)?.abort(buildCancelled());
  }

  answer(request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const { random, log } = this.dependencies;
    const query = new Query(request);
    const id = query.string('buildid') || newId(random);
    const { signal } = callContext(reply);
    if (id.startsWith(`${IN_UPLOAD}:`)) {
      return withUpload(request, async (body) => {
        await this.upload(id.slice(IN_UPLOAD.length + 1), body, signal);
        return reply.send();
      });
    }
    const build = (body?: Readable) =>
      answerWithProgress(reply, log, async (send) => {
        const ending = new ChildAbort(signal);
        const remove = this.running.add(id, ending);
        try {
          await this.build(request, { id, body, send, signal: ending.signal });
        } finally {
          remove();
          ending.abort(buildCancelled());
        }
      });
    return query.string('remote') === '' ? withUpload(request, build) : build();
  }

  private async upload(id: string, body: Readable, signal: AbortSignal): Promise<void> {
    body.on('error', () => undefined);
    const build = await this.running.wait(id, signal);
    const remove = this.uploads.add(id, body);
    await finished(body, { signal: build.signal }).finally(remove);
  }

  private async build(request: FastifyRequest, call: TracedCall): Promise<void> {
    const { builder, clock, sessions } = this.dependencies;
    const { id, send, signal } = call;
    const query = new Query(request);
    const classic = readBuild(query, request.headers);
    const session =
      query.string('session') === '' ? undefined : await sessions.wait(query.string('session'), signal);
    const offers = session && offersOf(session, signal);
    const asked: BuildRequest = {
      ...classic,
      ...offers,
      ...(await this.contextOf(query, session, call)),
      ...(isGiven(query, 'outputs') && {
        outputs: readExporters(query).map((one, index) => readOutput(one, index, session)),
      }),
      checksFrontend: true,
      authFor: async (image) => (await classic.authFor(image)) ?? offers?.authFor(image),
    };
    const feed = new StatusFeed(clock, id);
    const tracing = trace(feed, query.boolean('q') ? () => undefined : send);
    if (isGiven(query, 'cachefrom')) {
      feed.warn(NO_CACHE_FROM);
    }
    const image = await builder.build(asked, tellClient(builder, feed, session), signal).finally(() => {
      feed.close();
      return tracing;
    });
    if (asked.outputs.some(({ kind }) => kind === 'image')) {
      send({ id: 'moby.image.id', aux: { ID: image.id } });
      if (query.boolean('q')) {
        send({ stream: `${image.id}\n` });
      }
    }
  }

  private async contextOf(
    query: Query,
    session: Session | undefined,
    { id, body, signal }: TracedCall,
  ): Promise<Pick<BuildRequest, 'context' | 'dockerfileFolder'>> {
    const address = query.string('remote');
    if (body !== undefined || address === IN_UPLOAD) {
      return { context: { kind: 'archive', archive: body ?? (await this.uploads.wait(id, signal)) } };
    }
    if (address !== IN_SESSION) {
      return { context: { kind: 'address', address } };
    }
    if (session === undefined) {
      throw clientFailed(`remote=${IN_SESSION} needs a session`);
    }
    return {
      context: clientFolder(session, 'context'),
      dockerfileFolder: clientFolder(session, 'dockerfile'),
    };
  }
}

interface TracedCall {
  readonly id: string;
  readonly body: Readable | undefined;
  readonly send: SendLine;
  readonly signal: AbortSignal;
}

function readExporters(query: Query): readonly Received<'Exporter'>[] {
  return new Fields({ outputs: jsonOf(query, 'outputs') }, 'build')
    .objects('outputs')
    .map((one) => ({
      type: one.string('Type'),
      options: { name: query.strings('t').join(','), ...one.stringMap('Attrs') },
    }))
    .filter(({ type }) => type !== 'cacheonly');
}

async function trace(feed: StatusFeed, send: SendLine): Promise<void> {
  for await (const status of feed.messages()) {
    send({ id: 'moby.buildkit.trace', aux: codecOf('Status').serialize(status).toString('base64') });
  }
}
