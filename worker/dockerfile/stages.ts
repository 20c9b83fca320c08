// Takes a Dockerfile apart into stages, and finds those that a target needs. Pure.
import { SkeinError } from '../../shared/errors.ts';
import { checkInstruction, checkKeyword } from './checks.ts';
import { badDockerfile, type Instruction, type ParsedFile } from './parse.ts';
import { expandWord, splitWords, type Variables, type WordOptions } from './words.ts';

/** Each becomes an image. */
const INSTRUCTIONS_MAX = 2000;

export interface Stage {
  readonly index: number;
  /** In small letters; empty without `AS`. */
  readonly name: string;
  /** An image, `scratch`, or the number of an earlier stage. */
  readonly base: string | number;
  readonly platform: string;
  readonly instructions: readonly Instruction[];
  /** `FROM …` as written. */
  readonly original: string;
  readonly line: number;
  /** Stages whose files or image it uses. */
  readonly uses: readonly number[];
  /** Why it cannot be built. That counts only if it is needed. */
  readonly problem?: SkeinError;
}

export interface StagePlan {
  readonly stages: readonly Stage[];
  readonly target: Stage;
  /** What `ARG` before the first `FROM` says. A stage sees it when it names it. */
  readonly globals: Variables;
  /** Those `ARG` lines as written. */
  readonly preamble: readonly string[];
  readonly escapeSign: string;
}

export interface PlanOptions {
  readonly buildArgs: Variables;
  /** They become the last steps of the target. */
  readonly labels: Readonly<Record<string, string>>;
  /** A stage's name or number; empty: the last one. */
  readonly target: string;
  /** TARGETPLATFORM and its like. */
  readonly platform: Variables;
  /** Named contexts. Each replaces the stage of its name. */
  readonly contexts?: ReadonlyMap<string, unknown>;
}

/** Where `ARG` finds values. */
export interface ArgumentSources {
  readonly escapeSign: string;
  readonly buildArgs: Variables;
  readonly globals: Variables;
}

/** @throws SkeinError `bad-dockerfile`, `no-such-stage` */
export function planStages({ escapeSign, instructions }: ParsedFile, options: PlanOptions): StagePlan {
  const tooMany = instructions[INSTRUCTIONS_MAX];
  if (tooMany !== undefined) {
    throw badDockerfile(tooMany.line, `a Dockerfile has ${INSTRUCTIONS_MAX} instructions at most`);
  }
  // In all stages, because a misspelt FROM joins two of them.
  instructions.forEach(checkKeyword);
  const starts = [...instructions.entries()].filter(([, { keyword }]) => keyword === 'FROM');
  const preamble = instructions.slice(0, starts[0]?.[0]);
  const lastName = nameOf(starts.at(-1)?.[1].text ?? '');
  const globals = readGlobals(preamble, escapeSign, {
    ...options,
    target: options.target || lastName || 'default',
  });
  const stages: Stage[] = [];
  for (const [index, [at, from]] of starts.entries()) {
    const own = instructions.slice(at + 1, starts[index + 1]?.[0]);
    const { original, line } = from;
    const name = nameOf(from.text);
    const bare: Stage = { index, name, original, line, base: name, platform: '', instructions: [], uses: [] };
    try {
      const isReplaced = options.contexts?.has(name) === true;
      stages.push(
        isReplaced ? bare : { ...bare, ...readStage(from, own, stages, { escapeSign, variables: globals }) },
      );
    } catch (problem) {
      if (!(problem instanceof SkeinError)) {
        throw problem;
      }
      stages.push({ ...bare, problem });
    }
  }
  const found = findTarget(stages, options.target);
  const target = {
    ...found,
    instructions: [...found.instructions, ...labelSteps(options.labels, found.line)],
  };
  for (const stage of neededStages({ stages, target })) {
    checkStage(stage, stages);
  }
  return {
    stages: stages.with(target.index, target),
    target,
    globals,
    escapeSign,
    preamble: preamble.map(({ original }) => original),
  };
}

/** By its name or number. */
export function findStage(stages: readonly Stage[], text: string): Stage | undefined {
  return stages.findLast(
    ({ name, index }) => (name !== '' && name === text.toLowerCase()) || String(index) === text,
  );
}

/** The target and all that it needs, in order. */
export function neededStages({ stages, target }: Pick<StagePlan, 'stages' | 'target'>): readonly Stage[] {
  const needed = new Set<number>([target.index]);
  // Stages use earlier ones only.
  for (const stage of stages.toReversed()) {
    if (needed.has(stage.index)) {
      for (const used of stage.uses) {
        needed.add(used);
      }
    }
  }
  return stages.filter(({ index }) => needed.has(index));
}

/** Sets the variables of `ARG NAME=value NAME2`. Each sees those before it. One that has no value anywhere stays as it is. */
export function declareArguments(
  text: string,
  variables: Map<string, string>,
  { escapeSign, buildArgs, globals }: ArgumentSources,
): void {
  for (const word of splitWords(text, escapeSign)) {
    const [name = '', written] = word.split(/=(.*)/s);
    const value =
      buildArgs.get(name) ??
      (written === undefined ? globals.get(name) : expandWord(written, { escapeSign, variables }));
    if (value !== undefined) {
      variables.set(name, value);
    }
  }
}

function nameOf(from: string): string {
  return /\sAS\s+(\S+)/i.exec(from)?.[1]?.toLowerCase() ?? '';
}

function readGlobals(
  preamble: readonly Instruction[],
  escapeSign: string,
  { platform, buildArgs, target }: PlanOptions,
): Variables {
  const globals = new Map(
    [...platform, ['TARGETSTAGE', target] as const].map(([name, value]) => [
      name,
      buildArgs.get(name) ?? value,
    ]),
  );
  for (const { keyword, text, line } of preamble) {
    if (keyword !== 'ARG') {
      throw badDockerfile(line, `no build stage in current context: ${keyword} stands before FROM`);
    }
    declareArguments(text, globals, { escapeSign, buildArgs, globals });
  }
  return globals;
}

function readStage(
  from: Instruction,
  instructions: readonly Instruction[],
  earlier: readonly Stage[],
  options: WordOptions,
): Pick<Stage, 'base' | 'platform' | 'instructions' | 'uses'> {
  const { text, flags, line } = from;
  [from, ...instructions].forEach(checkInstruction);
  const [image = '', as, name = '', ...more] = splitWords(text, options.escapeSign);
  if (as !== undefined && (as.toUpperCase() !== 'AS' || name === '' || more.length > 0)) {
    throw badDockerfile(line, 'FROM requires either one or three arguments');
  }
  const asked = expandWord(image, options);
  if (asked === '') {
    throw badDockerfile(line, `base name (${image}) should not be blank: set its ARG`);
  }
  const parent = earlier.findLast((stage) => stage.name === asked.toLowerCase());
  const sources = instructions
    .flatMap(sourcesOf)
    .map((source) => findStage(earlier, expandWord(source, options)));
  return {
    base: parent?.index ?? asked,
    instructions,
    platform: expandWord(flags[0]?.value ?? '', options),
    uses: [...new Set([parent, ...sources].flatMap((stage) => stage?.index ?? []))],
  };
}

/** The stages and images whose files an instruction reads. */
function sourcesOf({ flags }: Instruction): readonly string[] {
  return flags.flatMap(({ name, value }) =>
    name === 'from' ? [value] : name === 'mount' ? (/(?:^|,)from=([^,]+)/i.exec(value)?.slice(1) ?? []) : [],
  );
}

/** @throws SkeinError `bad-dockerfile`, `not-implemented` if the stage cannot be built */
export function checkStage({ index, instructions, problem }: Stage, stages: readonly Stage[]): void {
  if (problem !== undefined) {
    throw problem;
  }
  for (const instruction of instructions) {
    // Otherwise a registry would be asked for an image of that name.
    const later = sourcesOf(instruction).find(
      (name) =>
        findStage(stages.slice(index + 1), name) !== undefined &&
        findStage(stages.slice(0, index), name) === undefined,
    );
    if (later !== undefined) {
      throw badDockerfile(instruction.line, `the stage ${later} comes later: move it above this one`);
    }
  }
}

function findTarget(stages: readonly Stage[], asked: string): Stage {
  if (stages.length === 0) {
    throw new SkeinError('invalid', 'bad-dockerfile', 'the Dockerfile has no FROM');
  }
  const target = asked === '' ? stages.at(-1) : findStage(stages, asked);
  if (target === undefined) {
    const names = stages.map(({ name, index }) => name || String(index)).join(', ');
    throw new SkeinError(
      'invalid',
      'no-such-stage',
      `failed to reach build target ${asked} in Dockerfile: its stages are ${names}`,
    );
  }
  return target;
}

function labelSteps(labels: PlanOptions['labels'], line: number): readonly Instruction[] {
  const quoted = (text: string): string => `'${text.replaceAll("'", `'"'"'`)}'`;
  return Object.entries(labels)
    .sort()
    .map((pair) => ({
      keyword: 'LABEL',
      flags: [],
      heredocs: [],
      line,
      text: pair.map(quoted).join('='),
      original: `LABEL ${pair.join('=')}`,
    }));
}
