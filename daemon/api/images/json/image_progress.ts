// Docker's line about the transfer of one layer.
import type { PullProgress } from '../../../../worker/image/api.ts';

export function writeProgress(progress: PullProgress): Record<string, unknown> {
  const { id, status, currentBytes, totalBytes } = progress;
  const detail =
    currentBytes === undefined
      ? {}
      : { current: currentBytes, ...(totalBytes !== undefined && { total: totalBytes }) };
  return { id, status, progressDetail: detail };
}
