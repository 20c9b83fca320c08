// Reads a typed line that stays visible, or a line of piped input.
import { createInterface } from 'node:readline/promises';
import type { Context } from './context.ts';

/** Trimmed. Empty at the end of the input, and when the signal fires. */
export async function readTyped(
  { stdin, stderr }: Pick<Context, 'stdin' | 'stderr'>,
  question: string,
  signal?: AbortSignal,
): Promise<string> {
  stderr.write(question);
  const lines = createInterface({ input: stdin, ...(signal && { signal }) });
  try {
    for await (const line of lines) {
      return line.trim();
    }
    return '';
  } finally {
    lines.close();
  }
}
