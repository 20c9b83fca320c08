// Builds one stage: its instructions one after the other. Each becomes an image, or is found in the cache.
import { setImmediate } from 'node:timers/promises';
import type { Semaphore } from '../../shared/async/semaphore.ts';
import { withoutPasswords } from '../../shared/file_tree/git_checkout.ts';
import type { LocalImage } from '../image/api.ts';
import type { BaseImages } from './base_images.ts';
import { copyStep, directoryStep } from './copy_step.ts';
import { checkInstruction } from '../dockerfile/checks.ts';
import { readCopy } from '../dockerfile/copy.ts';
import { badDockerfile, type Instruction, parseDockerfile } from '../dockerfile/parse.ts';
import { readRun } from '../dockerfile/run.ts';
import { changeState, configSection, firstState, type StageState } from '../dockerfile/stage_state.ts';
import { findStage, type Stage, type StagePlan } from '../dockerfile/stages.ts';
import { runStep } from './run_step.ts';
import { type Performed, shortId, type Step, type StepTools } from './step.ts';
import { type StepCache, stepKey } from './step_cache.ts';
import type { StepOutput } from './step_output.ts';
import type { StepSpace } from './step_space.ts';

export interface StageDependencies extends Omit<StepTools, 'space' | 'imageId' | 'say' | 'imageFrom'> {
  readonly plan: StagePlan;
  readonly output: StepOutput;
  readonly cache: StepCache;
  readonly bases: BaseImages;
  /** For the steps that make files. */
  readonly slots: Semaphore;
  /** The images of the stages that the target needs. */
  readonly results: ReadonlyMap<number, Promise<LocalImage>>;
  readonly withSpace: <T>(work: (space: StepSpace) => Promise<T>) => Promise<T>;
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

  constructor(dependencies: StageDependencies, options: StageOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  async build(): Promise<LocalImage> {
    const { base, platform, original, line, instructions } = this.options.stage;
    const first = this.announce(0, original);
    const image = await (typeof base === 'number'
      ? this.imageFrom(String(base), line)
      : this.baseImage(base, platform));
    this.dependencies.steps.noteUse(image);
    let state = firstState(image);
    const triggers = (image.config.onBuild ?? []).flatMap((text) => parseDockerfile(text).instructions);
    if (triggers.length > 0) {
      this.say(`# Executing ${triggers.length} build trigger${triggers.length === 1 ? '' : 's'}\n`);
    }
    for (const trigger of triggers.map((one) => ({ ...one, line }))) {
      checkInstruction(trigger);
      state = await this.step(state, trigger, first);
    }
    this.say(` ---> ${shortId(state.image.id)}\n`);
    for (const [at, instruction] of instructions.entries()) {
      const title = this.announce(at + 1, instruction.original);
      if (at >= SEPARATE_STEPS && changesOnlyConfig(instruction) && changesOnlyConfig(instructions[at + 1])) {
        const { request, plan } = this.dependencies;
        state = changeState(state, instruction, { ...request, ...plan });
        this.folded.push(instruction.original);
        await setImmediate();
        continue;
      }
      state = await this.step(state, instruction, title);
      this.say(` ---> ${shortId(state.image.id)}\n`);
    }
    return state.image;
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

  private baseImage(name: string, platform: string): Promise<LocalImage> {
    const { bases, output } = this.dependencies;
    return bases.get(name, platform, (progress) => output.pulled(this.options.stage.index, progress));
  }

  private async imageFrom(name: string, line: number): Promise<LocalImage> {
    const { plan, results } = this.dependencies;
    const earlier = findStage(plan.stages.slice(0, this.options.stage.index), name);
    const image = earlier === undefined ? this.baseImage(name, '') : results.get(earlier.index);
    if (image === undefined) {
      throw badDockerfile(
        line,
        `the stage ${name} was left out: name it plainly, or by an ARG before the first FROM`,
      );
    }
    return image;
  }

  private step(before: StageState, instruction: Instruction, title: string): Promise<StageState> {
    const { plan, request, withSpace } = this.dependencies;
    const state = changeState(before, instruction, { ...request, ...plan });
    return withSpace(async (space) => {
      const step = await stepOf(state, instruction, plan.escapeSign, {
        ...this.dependencies,
        space,
        imageId: state.image.id,
        say: (text) => this.say(text),
        imageFrom: (name) => this.imageFrom(name, instruction.line),
      });
      return { ...state, image: await this.imageOf(step, state, instruction.original, title) };
    });
  }

  /** Finds the step's image in the cache, or makes it. */
  private async imageOf(
    { key, perform }: Step,
    state: StageState,
    original: string,
    title: string,
  ): Promise<LocalImage> {
    const { cache, images, workers, slots, output, signal } = this.dependencies;
    const config = configSection(state.config);
    const folded = this.folded.splice(0);
    const once = (own: unknown, make: () => Promise<LocalImage>) =>
      cache.once(stepKey([state.image.id, config, original, own, ...folded]), make, signal);
    let isNew = false;
    const commit = (performed?: Performed): Promise<LocalImage> => {
      isNew = true;
      return images.commit(state.image.id, performed && workers.read(performed.layer, signal), {
        reference: '',
        author: state.author,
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
    return image;
  }
}

function changesOnlyConfig(instruction: Instruction | undefined): boolean {
  return instruction !== undefined && !FILE_KEYWORDS.includes(instruction.keyword);
}

async function stepOf(
  state: StageState,
  instruction: Instruction,
  escapeSign: string,
  tools: StepTools,
): Promise<Step> {
  switch (instruction.keyword) {
    case 'RUN':
      return runStep(readRun(instruction, state, escapeSign), tools);
    case 'COPY':
    case 'ADD':
      return copyStep(readCopy(instruction, state, escapeSign), tools);
    case 'WORKDIR':
      return directoryStep(state.config.workingDir, tools);
    default:
      return { key: '' };
  }
}
