// Builds one stage: its instructions one after the other. Each becomes an image, or is found in the cache.
import { setImmediate } from 'node:timers/promises';
import type { Semaphore } from '../../shared/async/semaphore.ts';
import { withoutPasswords } from '../../shared/file_tree/git_checkout.ts';
import type { LocalImage } from '../image/api.ts';
import type { BaseImages } from './base_images.ts';
import { copyStep, directoryStep } from './copy_step.ts';
import { checkInstruction } from '../dockerfile/checks.ts';
import { readCopy } from '../dockerfile/copy.ts';
import { type Instruction, parseDockerfile } from '../dockerfile/parse.ts';
import { readRun } from '../dockerfile/run.ts';
import { configSection, inheritedConfig, StageState } from '../dockerfile/stage_state.ts';
import { checkStage, findStage, type Stage, type StagePlan } from '../dockerfile/stages.ts';
import type { Variables } from '../dockerfile/words.ts';
import type { Context } from './context/context.ts';
import type { Contexts } from './context/contexts.ts';
import type { Progress, StepProgress } from './progress.ts';
import { runStep } from './run_step.ts';
import { type Performed, shortId, type Step, type StepTools } from './step.ts';
import { stepKey } from './step_cache.ts';
import type { StepOutput } from './step_output.ts';
import type { StepSpace } from './step_space.ts';

export interface StageDependencies
  extends Omit<StepTools, 'space' | 'imageId' | 'say' | 'print' | 'sourceOf'> {
  readonly plan: StagePlan;
  readonly output: StepOutput;
  readonly progress: Progress;
  readonly context: Context;
  readonly contexts: Contexts;
  readonly bases: BaseImages;
  /** For the steps that make files. */
  readonly slots: Semaphore;
  /** Builds another stage, unless that has begun. */
  readonly resultOf: (stage: Stage) => Promise<StageResult>;
  readonly withSpace: <T>(work: (space: StepSpace) => Promise<T>) => Promise<T>;
}

export interface StageResult {
  readonly image: LocalImage;
  readonly variables: Variables;
}

export interface StageOptions {
  readonly stage: Stage;
  /** Number of the `FROM` line in the output, and how many steps there are. */
  readonly firstStep: number;
  readonly steps: number;
}

/**
 * Each image repeats the config and history of the one before, so their cost grows with the square of their number. After this
 * many steps, neighbours that change only the config share one image.
 */
const SEPARATE_STEPS = 50;
const FILE_KEYWORDS: readonly string[] = ['RUN', 'COPY', 'ADD', 'WORKDIR'];

export class StageBuilder {
  private readonly dependencies: StageDependencies;
  private readonly options: StageOptions;
  /** The instructions that wait for the next image. */
  private readonly folded: string[] = [];
  /** buildx shows FROM and the steps with files: how many have begun, and how many there are. */
  private readonly shown = { begun: 0, all: 1 };

  constructor(dependencies: StageDependencies, options: StageOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  async build(): Promise<StageResult> {
    const { request, plan, steps } = this.dependencies;
    const { stage } = this.options;
    const { original, instructions } = stage;
    checkStage(stage, plan.stages);
    this.shown.all += instructions.filter(hasFiles).length;
    const first = this.announce(0, original);
    let { image, variables, triggers } = await this.base();
    steps.noteUse(image);
    const state = new StageState(
      inheritedConfig(stage.base === 'scratch' ? { ...image.config, workingDir: '/' } : image.config),
      { ...plan, buildArgs: request.buildArgs },
      variables,
    );
    if (triggers.length > 0) {
      this.say(`# Executing ${triggers.length} build trigger${triggers.length === 1 ? '' : 's'}\n`);
    }
    this.shown.all += triggers.filter(hasFiles).length;
    for (const trigger of triggers) {
      checkInstruction(trigger);
      image = await this.step(image, state, trigger, first);
    }
    this.say(` ---> ${shortId(image.id)}\n`);
    for (const [at, instruction] of instructions.entries()) {
      const title = this.announce(at + 1, instruction.original);
      const next = instructions[at + 1];
      if (at >= SEPARATE_STEPS && next !== undefined && !hasFiles(instruction) && !hasFiles(next)) {
        state.apply(instruction);
        this.folded.push(instruction.original);
        await setImmediate();
        continue;
      }
      image = await this.step(image, state, instruction, title);
      this.say(` ---> ${shortId(image.id)}\n`);
    }
    return { image, variables: state.variables };
  }

  /** What FROM names, and the instructions that come with it. */
  private async base(): Promise<StageResult & { readonly triggers: readonly Instruction[] }> {
    const { plan, contexts, progress, resultOf } = this.dependencies;
    const { base, platform, line } = this.options.stage;
    const read = (texts: readonly string[] = []) =>
      texts.flatMap((text) => parseDockerfile(text).instructions).map((one) => ({ ...one, line }));
    const parent = typeof base === 'number' ? plan.stages[base] : undefined;
    if (parent !== undefined) {
      this.shown.all -= 1;
      const result = await resultOf(parent);
      return { ...result, triggers: read(result.image.config.onBuild) };
    }
    const name = String(base);
    const isFiles = (await contexts.filesOf(name)) !== undefined;
    const image = await progress.during(this.shownTitle(`FROM ${name}`), (shown) =>
      this.image(isFiles ? 'scratch' : name, platform, shown),
    );
    return {
      image,
      variables: new Map(),
      triggers: read(isFiles ? [`COPY --from=${name} / /`] : image.config.onBuild),
    };
  }

  private shownTitle(original: string): string {
    const { name, index } = this.options.stage;
    const stage = name || (this.dependencies.plan.stages.length > 1 ? `stage-${index}` : '');
    this.shown.begun += 1;
    return `[${stage && `${stage} `}${this.shown.begun}/${this.shown.all}] ${withoutPasswords(original)}`;
  }

  private say(text: string): void {
    this.dependencies.output.say(this.options.stage.index, text);
  }

  /** @returns the title of the step */
  private announce(at: number, original: string): string {
    const number = `${this.options.firstStep + at}/${this.options.steps}`;
    this.say(`Step ${number} : ${original}\n`);
    return `${number} ${original}`;
  }

  private image(name: string, platform: string, shown: StepProgress): Promise<LocalImage> {
    const { bases, contexts, output } = this.dependencies;
    return bases.get(contexts.imageOf(name), platform, (progress) => {
      output.pulled(this.options.stage.index, progress);
      if (progress.currentBytes !== undefined) {
        shown.count(`${progress.status} ${progress.id}`, progress.currentBytes, progress.totalBytes);
      }
    });
  }

  private async sourceOf(from: string | undefined, shown: StepProgress): Promise<Context | LocalImage> {
    const { plan, context, contexts, resultOf } = this.dependencies;
    if (from === undefined) {
      return context;
    }
    const earlier = findStage(plan.stages.slice(0, this.options.stage.index), from);
    return (
      contexts.filesOf(from) ??
      (earlier === undefined ? this.image(from, '', shown) : (await resultOf(earlier)).image)
    );
  }

  private async step(
    before: LocalImage,
    state: StageState,
    instruction: Instruction,
    title: string,
  ): Promise<LocalImage> {
    const { progress, request, withSpace } = this.dependencies;
    const { original } = instruction;
    state.apply(instruction);
    if (!hasFiles(instruction)) {
      return (await this.imageOf({ key: '' }, before, state, { original, title })).image;
    }
    return progress.during(this.shownTitle(original), (shown) =>
      withSpace(async (space) => {
        const step = await stepOf(state, instruction, {
          ...this.dependencies,
          space,
          imageId: before.id,
          say: (text) => this.say(text),
          print: (text, isError) => {
            this.say(isError && request.marksErrors ? `\u001b[91m${text}\u001b[0m` : text);
            shown.print(text);
          },
          sourceOf: (from) => this.sourceOf(from, shown),
        });
        const { image, isNew } = await this.imageOf(step, before, state, { original, title });
        shown.isCached = !isNew;
        return image;
      }),
    );
  }

  /** Finds the step's image in the cache, or makes it. */
  private async imageOf(
    { key, perform }: Step,
    before: LocalImage,
    state: StageState,
    { original, title }: { readonly original: string; readonly title: string },
  ): Promise<{ readonly image: LocalImage; readonly isNew: boolean }> {
    const { cache, images, request, workers, slots, output, signal } = this.dependencies;
    const config = configSection(state.config());
    const folded = this.folded.splice(0);
    const space = request.fence === undefined ? [] : [{ space: request.fence.space }];
    const once = (own: unknown, make: () => Promise<LocalImage>) =>
      cache.once(stepKey([...space, before.id, config, original, own, ...folded]), make, signal);
    let isNew = false;
    const commit = (performed?: Performed): Promise<LocalImage> => {
      isNew = true;
      return images.commit(before.id, performed && workers.read(performed.layer, signal), {
        reference: '',
        author: state.author ?? before.author ?? '',
        comment: '',
        changes: [],
        config,
        signal,
        createdBy: withoutPasswords(original),
        earlierSteps: folded.map(withoutPasswords),
      });
    };
    const work = async (): Promise<LocalImage> => {
      signal.throwIfAborted();
      workers.warm();
      const performed = await perform?.();
      return performed?.key === undefined ? commit(performed) : once(performed.key, () => commit(performed));
    };
    const image = await once(key, () =>
      perform === undefined
        ? commit()
        : slots.run(() => output.during(this.options.stage.index, title, work)),
    );
    this.dependencies.steps.noteUse(image);
    if (!isNew) {
      this.say(' ---> Using cache\n');
    }
    return { image, isNew };
  }
}

function hasFiles({ keyword }: Instruction): boolean {
  return FILE_KEYWORDS.includes(keyword);
}

async function stepOf(state: StageState, instruction: Instruction, tools: StepTools): Promise<Step> {
  switch (instruction.keyword) {
    case 'RUN':
      return runStep(readRun(instruction, state), tools);
    case 'WORKDIR':
      return directoryStep(state.config(), tools);
    default:
      return copyStep(readCopy(instruction, state), tools);
  }
}
