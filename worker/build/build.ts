// One build: receives the context, builds the stages that the target needs at the same time, and delivers the result.
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { PendingWork } from '../../shared/async/pending_work.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { errorMessage } from '../../shared/errors.ts';
import { familiarName, fullName, parseReference } from '../../shared/image_reference.ts';
import type { LocalImage } from '../image/api.ts';
import { localPlatform, platformName } from '../image/platform.ts';
import { BUILD_RESULT } from '../image/store/removal.ts';
import type { BuildOutput, BuildRequest, Tell } from './api.ts';
import { BaseImages } from './base_images.ts';
import { BuildSources } from './build_sources.ts';
import type { BuildTools } from './build_tools.ts';
import { Contexts } from './context/contexts.ts';
import type { ContextDependencies } from './context/folder_context.ts';
import { checkFrontend, unusedArguments } from '../dockerfile/checks.ts';
import { plainSources } from '../dockerfile/context_paths.ts';
import { frontendOf, parseDockerfile } from '../dockerfile/parse.ts';
import { neededStages, planStages, type Stage } from '../dockerfile/stages.ts';
import type { Variables } from '../dockerfile/words.ts';
import { Progress } from './progress.ts';
import { StageBuilder, type StageDependencies, type StageResult } from './stage_builder.ts';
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

type Running = ContextDependencies & Pick<StageDependencies, 'request' | 'sources' | 'tell' | 'withSpace'>;

export async function build(tools: BuildTools, options: BuildOptions): Promise<LocalImage> {
  const { request, tell } = options;
  const ending = new ChildAbort(options.signal);
  const { signal } = ending;
  // Every stage listens.
  setMaxListeners(0, signal);
  const cleaning = new PendingWork();
  const withSpace = spaces(tools, options, cleaning);
  const progress = new Progress(tell, signal);
  try {
    return await withSpace((space) =>
      buildIn(
        { ...tools, request, tell, signal, progress, sources: new BuildSources(), space, withSpace },
        ending,
      ),
    );
  } finally {
    ending.abort();
    await cleaning.settled();
  }
}

async function buildIn(running: Running, ending: ChildAbort): Promise<LocalImage> {
  const { request, tell } = running;
  const contexts = new Contexts(running, request);
  const [context, text] = await contexts.main();
  if (request.checksFrontend) {
    checkFrontend(request.buildArgs.get('BUILDKIT_SYNTAX') ?? frontendOf(text));
  }
  running.sources.note(
    text,
    [...request.buildArgs].sort(),
    Object.entries(request.labels).sort(),
    request.target,
  );
  const parsed = parseDockerfile(text);
  const plan = planStages(parsed, { ...request, platform: platformArgs() });
  const sources = neededStages(plan).flatMap(({ instructions }) =>
    instructions.flatMap((one) => plainSources(one, plan.escapeSign)),
  );
  if (sources.length > 0) {
    // Before the first step, so that edits during a long build do not get into it.
    await context.select(sources);
  }
  const image = await buildStages({ ...running, context, contexts, plan }, ending);
  const unused = unusedArguments(parsed, request.buildArgs);
  if (unused.length > 0) {
    tell({
      kind: 'output',
      text: `[Warning] One or more build-args [${unused.join(' ')}] were not consumed\n`,
    });
  }
  for (const output of request.outputs) {
    await deliver(image, output, running);
  }
  return image;
}

async function buildStages(
  running: Running & Pick<StageDependencies, 'context' | 'contexts' | 'plan'>,
  ending: ChildAbort,
): Promise<LocalImage> {
  const { plan, request, tell, signal } = running;
  const needed = neededStages(plan);
  const firstSteps = new Map<number, number>();
  let steps = plan.preamble.length;
  for (const { index, instructions } of needed) {
    firstSteps.set(index, steps + 1);
    steps += instructions.length + 1;
  }
  for (const [at, original] of plan.preamble.entries()) {
    tell({ kind: 'output', text: `Step ${at + 1}/${steps} : ${original}\n` });
  }
  const output = new StepOutput(tell, [...firstSteps.keys()]);
  const cached = new StepCache(running, { isCached: true });
  const fresh = new StepCache(running, { isCached: false });
  const common = {
    ...running,
    output,
    resultOf,
    bases: new BaseImages(running, running),
    slots: new Semaphore(STEPS_MAX),
  };
  const results = new Map<number, Promise<StageResult>>();

  // A stage that only ONBUILD or a variable names begins when a step asks for it.
  function resultOf(stage: Stage): Promise<StageResult> {
    const result = results.get(stage.index) ?? begin(stage);
    results.set(stage.index, result);
    return result;
  }

  async function begin(stage: Stage): Promise<StageResult> {
    const cache = request.isCached(stage.name) ? cached : fresh;
    const options = { stage, steps, firstStep: firstSteps.get(stage.index) ?? 0 };
    try {
      const result = await new StageBuilder({ ...common, cache }, options).build();
      output.end(stage.index);
      return result;
    } catch (error) {
      output.fail(stage.index);
      ending.abort(error);
      throw error;
    }
  }

  await Promise.allSettled(needed.map(resultOf));
  await Promise.allSettled(results.values());
  signal.throwIfAborted();
  return (await resultOf(plan.target)).image;
}

function deliver(
  { id }: LocalImage,
  output: BuildOutput,
  { images, workers, space, progress, sources, tell, signal }: Running,
): Promise<void> {
  if (output.kind === 'files') {
    return progress.during(output.title, async (step) => {
      const root = await space.filesOf(id);
      await output.send({
        root,
        signal,
        archive: () => workers.read({ kind: 'export', root }, signal),
        onProgress: (bytes) => step.count('copying files', bytes),
      });
    });
  }
  return progress.during('exporting to image', async (step) => {
    await images.hold(id, BUILD_RESULT + id);
    step.count(`writing image ${id}`, 0);
    tell({ kind: 'built', imageId: id, sources: sources.summary() });
    tell({ kind: 'output', text: `Successfully built ${shortId(id)}\n` });
    for (const name of output.names) {
      await images.tag(id, name);
      step.count(`naming to ${fullName(parseReference(name))}`, 0);
      tell({ kind: 'output', text: `Successfully tagged ${familiarName(parseReference(name))}\n` });
    }
  });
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
  const { os, architecture, variant = '' } = localPlatform();
  return new Map(
    ['TARGET', 'BUILD'].flatMap((side) => [
      [`${side}PLATFORM`, platformName(localPlatform())] as const,
      [`${side}OS`, os] as const,
      [`${side}ARCH`, architecture] as const,
      [`${side}VARIANT`, variant] as const,
      [`${side}OSVERSION`, ''] as const,
    ]),
  );
}
