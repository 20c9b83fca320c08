// The messages between skeind and its thread that unpacks layers.
import { errorMessage, type ErrorKind, SkeinError } from '../../../shared/errors.ts';
import type { UnpackedBlob } from './unpack.ts';

export type UnpackRequest =
  | {
      readonly job: number;
      readonly blob: string;
      readonly root: string;
      readonly blobDigest: string | undefined;
    }
  | { readonly job: number; readonly blob: undefined };

/** An error as plain data, because an error that is sent to another thread loses its class. */
export interface SentError {
  readonly kind: ErrorKind;
  readonly code: string;
  readonly message: string;
  readonly data: Readonly<Record<string, string>>;
}

export type UnpackAnswer =
  | { readonly job: number; readonly unpacked: UnpackedBlob }
  | { readonly job: number; readonly error: SentError };

export function writeError(error: unknown): SentError {
  if (error instanceof SkeinError) {
    const { kind, code, message, data } = error;
    return { kind, code, message, data };
  }
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unpack-failed';
  return { kind: code === 'ENOSPC' ? 'exhausted' : 'internal', code, message: errorMessage(error), data: {} };
}

export function readError({ kind, code, message, data }: SentError): SkeinError {
  return new SkeinError(kind, code, message, { data });
}
