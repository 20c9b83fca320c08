// Templates of --format: compile once, run for each value.
import { evaluate } from '../../shared/formats/template/evaluate.ts';
import { parseTemplate } from '../../shared/formats/template/parser.ts';
import { TemplateError } from '../../shared/formats/template/template_error.ts';
import { UsageError } from '../errors.ts';
import { FUNCTIONS, HEADER_FUNCTIONS } from './functions.ts';

export interface Template {
  /** @throws UsageError when a field or function does not fit */
  run(data: unknown): string;
  /** The same template over the names of columns. */
  header(data: unknown): string;
}

/** @throws UsageError when the template cannot be read */
export function compile(source: string): Template {
  const parts = asUsage(() => parseTemplate(source));
  return {
    run: (data) => asUsage(() => evaluate(parts, data, FUNCTIONS)),
    header: (data) => asUsage(() => evaluate(parts, data, HEADER_FUNCTIONS)),
  };
}

function asUsage<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof TemplateError ? new UsageError(error.message) : error;
  }
}
