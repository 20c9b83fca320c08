// Fetches a part of an image as a download. If the manager refuses that, it makes the ordinary call.
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { ImageRelayService } from '../../shared/protocol/images.ts';
import { download, type DownloadOptions } from '../../shared/rpc/download.ts';
import { imageRelayMethods } from '../../shared/wire/methods/images.ts';

export function downloadingRelay(
  dependencies: { readonly clock: Clock },
  target: Omit<DownloadOptions, 'signal'>,
  ordinary: ImageRelayService,
): ImageRelayService {
  return {
    async *fetch(request, context) {
      const options = { ...target, signal: context.signal };
      try {
        for await (const data of download(dependencies, imageRelayMethods.fetch, request, options)) {
          yield { kind: 'data', data };
        }
      } catch (error) {
        if (!(error instanceof SkeinError && error.code === 'download-refused')) {
          throw error;
        }
        yield* ordinary.fetch(request, context);
      }
    },
  };
}
