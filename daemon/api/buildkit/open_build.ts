// One build of buildx, from its first call to its last. The client opens it, watches it, has the frontend run, and ends it,
// each by a call of its own.
import type { Clock } from '../../../shared/clock.ts';
import { fullName, parseReference } from '../../../shared/image_reference.ts';
import type { Random } from '../../../shared/random.ts';
import type { Received } from '../../../shared/wire/buildkit.ts';
import type { Tell } from '../../../worker/build/api.ts';
import type { ImageUsageSource } from '../containers/container_size.ts';
import { notImplemented } from '../errors.ts';
import type { BuildService } from '../images/fenced_builder.ts';
import { readFrontend, unusedOptions } from './frontend_options.ts';
import { Latch, type Meetings } from './meetings.ts';
import { readOutput, unusedOutputOptions } from './outputs.ts';
import type { Session } from './session.ts';
import { StatusFeed } from './status_feed.ts';

export interface BuildKitDependencies extends ImageUsageSource {
  readonly clock: Clock;
  readonly random: Random;
  readonly builder: BuildService;
  readonly sessions: Meetings<Session>;
}

export const NO_CACHE_FROM = '--cache-from was not used: the cache has the steps that this node has built';

/** Sends a build's events where they belong. */
export function tellClient({ agents }: BuildService, feed: StatusFeed, session: Session | undefined): Tell {
  return (event) =>
    event.kind === 'agent' ? session?.joinAgent(event.agent, agents.take(event.ticket)) : feed.tell(event);
}

export class OpenBuild {
  readonly feed: StatusFeed;
  /** What the client learns about the image. */
  readonly facts: Record<string, string> = {};
  /** The client has asked for the progress. */
  readonly watched = new Latch<void>();
  /** The client has ended the build, with the message of its failure. */
  readonly ended = new Latch<string | undefined>();
  private readonly dependencies: BuildKitDependencies;
  private readonly request: Received<'BuildRequest'>;

  constructor(dependencies: BuildKitDependencies, request: Received<'BuildRequest'>) {
    this.dependencies = dependencies;
    this.request = request;
    this.feed = new StatusFeed(dependencies.clock, request.ref);
  }

  /** Builds, and delivers the outputs. @returns the id of the image */
  async run(frontend: Received<'FrontendRequest'>, signal: AbortSignal): Promise<string> {
    const { builder, sessions } = this.dependencies;
    const { request, feed } = this;
    // For a context that is no folder, buildx offers a policy also if it has none.
    const hasPolicy = request.policySession !== '';
    if ((hasPolicy && !('context' in frontend.options)) || (request.policy?.rules.length ?? 0) > 0) {
      throw notImplemented('source policies of builds');
    }
    const session = await sessions.wait(request.session, signal);
    const isOld = request.exporters.length === 0 && request.oldExporter !== '';
    const exporters = isOld
      ? [{ type: request.oldExporter, options: request.oldExporterOptions }]
      : request.exporters;
    const outputs = exporters.map((exporter, index) => readOutput(exporter, index, session));
    const asked = await readFrontend(frontend, { session, sessions, signal });
    const unused = [
      ...unusedOptions(frontend.options),
      ...exporters.flatMap(unusedOutputOptions),
      ...(request.caches?.exports.length ? ['--cache-to'] : []),
    ];
    if (hasPolicy) {
      feed.warn('if this build has a source policy, skein does not check it');
    }
    if (unused.length > 0) {
      feed.warn(`these options have no effect in skein: ${unused.join(', ')}`);
    }
    if (request.caches?.imports.length) {
      feed.warn(NO_CACHE_FROM);
    }
    const { id } = await builder.build({ ...asked, outputs }, tellClient(builder, feed, session), signal);
    for (const { names } of outputs.filter((output) => output.kind === 'image')) {
      Object.assign(this.facts, {
        'containerimage.digest': id,
        'containerimage.config.digest': id,
        ...(names.length > 0 && {
          'image.name': names.map((name) => fullName(parseReference(name))).join(','),
        }),
      });
    }
    return id;
  }
}
