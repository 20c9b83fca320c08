// A question before something is removed for good. Piped input answers it too: `yes | skein image prune`.
import type { Context } from './context.ts';
import { clusterLines, clusterName } from './contexts/cluster_name.ts';
import { readTyped } from './typed_line.ts';

/** True for `y` or `yes`. The end of the input is a no. */
export async function confirm(
  context: Pick<Context, 'api' | 'stdin' | 'stderr'>,
  warning: string,
): Promise<boolean> {
  const question = [
    ...clusterLines(await clusterName(context.api)),
    `WARNING! ${warning}`,
    'Are you sure you want to continue? [y/N] ',
  ].join('\n');
  return /^y(?:es)?$/i.test(await readTyped(context, question));
}
