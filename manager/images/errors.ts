// The documented error codes of the catalog and the relay of images.
import { SkeinError } from '../../shared/errors.ts';

/** `image-not-yours`: the caller has no task with this image. */
export function imageNotYours(): SkeinError {
  return new SkeinError('denied', 'image-not-yours', 'a node gets only the images of its own tasks');
}

/** `image-source-busy`: ask again soon, perhaps for another node. */
export function sourceBusy(): SkeinError {
  return new SkeinError('exhausted', 'image-source-busy', 'too many layers are on their way already', {
    retryable: true,
  });
}

/** `image-source-failed`: the node does not send the part. Try another one. */
export function sourceFailed(reason: string): SkeinError {
  return new SkeinError('unavailable', 'image-source-failed', reason);
}
