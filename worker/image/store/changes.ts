// Applies `--change` of `image import` and `commit` to an image config. The changes are the lines of a Dockerfile.
import { isDeepStrictEqual } from 'node:util';
import { SkeinError } from '../../../shared/errors.ts';
import { checkInstruction } from '../../dockerfile/checks.ts';
import { badDockerfile, parseDockerfile } from '../../dockerfile/parse.ts';
import { configSection, StageState } from '../../dockerfile/stage_state.ts';
import { parseRunConfig } from '../documents.ts';

/** The `config` section of an OCI image config, in its JSON names. */
type RunConfig = Readonly<Record<string, unknown>>;

const KNOWN = 'CMD ENTRYPOINT ENV EXPOSE HEALTHCHECK LABEL ONBUILD STOPSIGNAL USER VOLUME WORKDIR'.split(' ');

/** Fields that no instruction changes stay exactly as they are. @throws SkeinError `bad-change` */
export function applyChanges(changes: readonly string[], base: RunConfig = {}): RunConfig {
  try {
    return changes.length === 0 ? base : { ...base, ...changedFields(changes.join('\n'), base) };
  } catch (error) {
    throw error instanceof SkeinError
      ? new SkeinError('invalid', 'bad-change', `invalid change: ${error.message}`)
      : error;
  }
}

function changedFields(text: string, base: RunConfig): RunConfig {
  const { instructions, escapeSign } = parseDockerfile(text);
  const state = new StageState(parseRunConfig(base), {
    escapeSign,
    buildArgs: new Map(),
    globals: new Map(),
  });
  const before = configSection(state.config());
  for (const instruction of instructions) {
    if (!KNOWN.includes(instruction.keyword)) {
      throw badDockerfile(instruction.line, `${instruction.keyword} is not one of ${KNOWN.join(', ')}`);
    }
    checkInstruction(instruction);
    state.apply(instruction);
  }
  return Object.fromEntries(
    Object.entries(configSection(state.config())).filter(
      ([name, value]) => !isDeepStrictEqual(value, before[name]),
    ),
  );
}
