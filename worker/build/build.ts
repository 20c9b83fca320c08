// One build: receives the context, builds the stages that the target needs at the same time, and names the image.
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { PendingWork } from '../../shared/async/pending_work.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { assert, errorMessage } from '../../shared/errors.ts';
import { familiarName, parseReference } from '../../shared/image_reference.ts';
import type { LocalImage } from '../image/api.ts';
import { localPlatform } from '../image/platform.ts';
import { BUILD_RESULT } from '../image/store/removal.ts';
import type { BuildRequest, Tell } from './api.ts';
import { BaseImages } from './base_images.ts';
import type { BuildTools } from './build_tools.ts';
import { BuildContext } from './context/context.ts';
import { remoteContext } from './context/remote.ts';
import { unusedArguments } from '../dockerfile/checks.ts';
import { parseDockerfile } from '../dockerfile/parse.ts';
import { neededStages, planStages, type StagePlan } from '../dockerfile/stages.ts';
import type { Variables } from '../dockerfile/words.ts';
import { StageBuilder, type StageDependencies } from './stage_builder.ts';
import { shortId } from './step.ts';
import { StepCache } from './step_cache.ts';
import { StepOutput } from './step_output.ts';
import { type SpaceOptions, StepSpace } from './step_space.ts';

/** Steps of one build that make files at the same time. Each has a container or a process. */
const STEPS_MAX = 8;

export interface BuildOptions extends SpaceOptions {
  readonly request: BuildRequest;
  readonly tell: Tell;
  readonly signal: AbortSignal;
}

export async function build(tools: BuildTools, options: BuildOptions): Promise<LocalImage> {
  const { request, tell } = options;
  const say = (line: string): void => tell({ kind: 'output', text: `${line}\n` });
  const place = { ...options, dockerfile: request.dockerfile };
  const context = new BuildContext(tools, place);
  const archive =
    typeof request.context === 'string' ? remoteContext(tools, request.context, place) : request.context;
  const parsed = parseDockerfile(await context.receive(archive));
  const plan = planStages(parsed, { ...request, platform: platformArgs() });
  const image = await buildStages({ ...tools, context, plan }, options);
  await tools.images.hold(image.id, BUILD_RESULT + image.id);
  const unused = unusedArguments(parsed, request.buildArgs);
  if (unused.length > 0) {
    say(`[Warning] One or more build-args [${unused.join(' ')}] were not consumed`);
  }
  say(`Successfully built ${shortId(image.id)}`);
  for (const name of request.names) {
    await tools.images.tag(image.id, name);
    say(`Successfully tagged ${familiarName(parseReference(name))}`);
  }
  return image;
}

async function buildStages(
  tools: BuildTools & { readonly context: BuildContext; readonly plan: StagePlan },
  options: BuildOptions,
): Promise<LocalImage> {
  const { plan } = tools;
  const { request, tell } = options;
  const needed = neededStages(plan);
  const steps = needed.reduce((sum, { instructions }) => sum + instructions.length + 1, plan.preamble.length);
  for (const [at, original] of plan.preamble.entries()) {
    tell({ kind: 'output', text: `Step ${at + 1}/${steps} : ${original}\n` });
  }
  const ending = new ChildAbort(options.signal);
  const { signal } = ending;
  // Every stage listens.
  setMaxListeners(0, signal);
  const output = new StepOutput(
    tell,
    needed.map(({ index }) => index),
  );
  const results = new Map<number, Promise<LocalImage>>();
  const cleaning = new PendingWork();
  const dependencies: StageDependencies = {
    ...tools,
    request,
    tell,
    signal,
    output,
    results,
    cache: new StepCache(tools, request),
    bases: new BaseImages(tools, { request, signal }),
    slots: new Semaphore(STEPS_MAX),
    withSpace: spaces(tools, options, cleaning),
  };
  let firstStep = plan.preamble.length + 1;
  for (const stage of needed) {
    const result = new StageBuilder(dependencies, { stage, firstStep, steps }).build();
    firstStep += stage.instructions.length + 1;
    results.set(stage.index, result);
    result.then(
      () => output.end(stage.index),
      (error: unknown) => {
        output.fail(stage.index);
        ending.abort(error);
      },
    );
  }
  await Promise.allSettled(results.values());
  await cleaning.settled();
  ending.release();
  signal.throwIfAborted();
  const image = await results.get(plan.target.index);
  assert(image !== undefined, 'the target is among the stages that it needs');
  return image;
}

/** The next step does not wait until the space of the last one is cleared. */
function spaces(
  tools: BuildTools,
  { directory, runDirectory, holder }: SpaceOptions,
  cleaning: PendingWork,
): StageDependencies['withSpace'] {
  const report = (error: unknown): void =>
    tools.log.warn({ error: errorMessage(error) }, 'cannot clean up after a step of a build');
  let count = 0;
  return (work) => {
    count += 1;
    const name = String(count);
    const space = new StepSpace(tools, {
      directory: join(directory, name),
      runDirectory: join(runDirectory, name),
      holder,
    });
    return work(space).finally(() => void cleaning.add(space.close(report)));
  };
}

function platformArgs(): Variables {
  const { os, architecture } = localPlatform();
  return new Map(
    ['TARGET', 'BUILD'].flatMap((side) => [
      [`${side}PLATFORM`, `${os}/${architecture}`] as const,
      [`${side}OS`, os] as const,
      [`${side}ARCH`, architecture] as const,
      [`${side}VARIANT`, ''] as const,
    ]),
  );
}
