// Writes blobs and manifests to one repository for one user, by the OCI distribution API. Mirrors take no part. An error says
// what failed and what to do.
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import type { Clock } from '../../../shared/clock.ts';
import { ACCEPT } from './client.ts';
import { explain } from './failures.ts';
import type { Answer } from './http.ts';
import { Refusal } from './refusal.ts';
import type { Source, SourceRequest } from './source.ts';
import { type LocalBlob, Upload, type UploadEvents } from './upload.ts';

export interface PushClientDependencies {
  readonly clock: Clock;
}

export interface PushClientOptions {
  readonly source: Source;
  /** `library/nginx` */
  readonly repository: string;
  /** The image as the user wrote it, for messages. */
  readonly image: string;
}

export interface SentManifest {
  /** A tag, or the manifest's own digest. */
  readonly target: string;
  readonly mediaType: string;
  readonly bytes: Buffer;
}

/** Answers to a question about something that the registry lacks. Some registries do not know the question. */
const ABSENT = new Set([400, 404, 405]);

export class PushClient {
  private readonly dependencies: PushClientDependencies;
  private readonly options: PushClientOptions;

  constructor(dependencies: PushClientDependencies, options: PushClientOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  hasBlob(digest: string, signal: AbortSignal): Promise<boolean> {
    return this.has(`blobs/${digest}`, signal);
  }

  hasManifest(digest: string, signal: AbortSignal): Promise<boolean> {
    return this.has(`manifests/${digest}`, signal);
  }

  /**
   * Uploads a blob, unless the registry can take it from another repository.
   * @param mountFrom a repository of the same registry that may have the blob
   * @returns whether the registry took it from there
   */
  async upload(
    blob: LocalBlob,
    mountFrom: string | undefined,
    events: UploadEvents,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { source, repository } = this.options;
    const work = new ChildAbort(signal);
    try {
      const upload = new Upload(
        { clock: this.dependencies.clock, source },
        { repository, blob, mountFrom, events, signal: work.signal },
      );
      return await upload.run();
    } catch (error) {
      signal.throwIfAborted();
      throw this.explain(error);
    } finally {
      work.release();
    }
  }

  /** Asks the registry to take a blob from another of its repositories. @returns whether it did */
  async mount(digest: string, from: string, signal: AbortSignal): Promise<boolean> {
    const path = `${this.options.repository}/blobs/uploads/?${new URLSearchParams({ mount: digest, from })}`;
    return (await this.ask({ method: 'POST', path }, signal)).status === 201;
  }

  async putManifest({ target, mediaType, bytes }: SentManifest, signal: AbortSignal): Promise<void> {
    const body = { sizeBytes: bytes.length, open: () => [bytes] };
    const path = `${this.options.repository}/manifests/${target}`;
    await this.ask({ method: 'PUT', path, headers: { 'content-type': mediaType }, body }, signal);
  }

  private async has(path: string, signal: AbortSignal): Promise<boolean> {
    try {
      const accept = path.startsWith('manifests/') ? { accept: ACCEPT } : {};
      const request = {
        method: 'HEAD',
        path: `${this.options.repository}/${path}`,
        headers: accept,
      } as const;
      await this.ask({ ...request, hasDigest: true }, signal);
      return true;
    } catch (error) {
      if (error instanceof Error && error.cause instanceof Refusal && ABSENT.has(error.cause.status)) {
        return false;
      }
      throw error;
    }
  }

  /** For answers whose body does not matter. */
  private async ask(request: SourceRequest, signal: AbortSignal): Promise<Answer> {
    const { source } = this.options;
    const work = new ChildAbort(signal);
    try {
      const answer = await source.askPatiently(request, work.signal);
      answer.body.destroy();
      return answer;
    } catch (error) {
      signal.throwIfAborted();
      throw this.explain(error);
    } finally {
      work.release();
    }
  }

  private explain(error: unknown): unknown {
    const { source, image } = this.options;
    return explain(error, { host: source.host, image, notes: [], isPush: true });
  }
}
