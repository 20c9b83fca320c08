// The address of an operation in the API.
import { UsageError } from '../errors.ts';

/** @throws UsageError for a text that would name another address */
export function operationPath(ref: string): string {
  if (!/^\w+$/.test(ref)) {
    throw new UsageError(`invalid operation "${ref}": give an id of \`skein operation ls\``);
  }
  return `/skein/operations/${ref}`;
}
