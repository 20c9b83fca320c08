// The addresses of this node's plain containers, in one small file. From it a restarted daemon knows them without a
// manager, and claims them again.
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { type AddressClaim, claimProblem } from '../../shared/model/networks/address_claim.ts';
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';

export interface HeldClaim {
  /** The network as the user named it. The claim has its id. */
  readonly target: string;
  readonly claim: AddressClaim;
  readonly attachment: NetworkAttachment;
}

export interface ClaimStorage {
  load(): Promise<readonly HeldClaim[]>;
  /** Resolves when this list or a newer one is on disk. */
  save(held: readonly HeldClaim[]): Promise<void>;
  /** Resolves when all earlier calls have ended. Never rejects, because each caller gets its own error. */
  flush(): Promise<void>;
}

const FORMAT = 1;

export class ClaimFile implements ClaimStorage {
  private readonly log: Logger;
  private readonly path: string;
  private next: readonly HeldClaim[] = [];
  /** The write that will save `next`. Until it begins, all calls share it. */
  private pending: Promise<void> | undefined;
  private readonly writes = new WorkQueue();

  constructor(dependencies: { readonly log: Logger }, options: { readonly path: string }) {
    this.log = dependencies.log;
    this.path = options.path;
  }

  /** A damaged file is logged, and counts as empty. */
  async load(): Promise<readonly HeldClaim[]> {
    try {
      return parse(await readFile(this.path, 'utf8'));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        this.log.warn(
          { file: this.path, error: errorMessage(error) },
          'ignoring a damaged file of addresses: restart the plain containers on overlay networks',
        );
      }
      return [];
    }
  }

  save(held: readonly HeldClaim[]): Promise<void> {
    this.next = held;
    this.pending ??= this.writes.run(() => {
      this.pending = undefined;
      return this.write(this.next);
    });
    return this.pending;
  }

  flush(): Promise<void> {
    return this.writes.settled();
  }

  private async write(held: readonly HeldClaim[]): Promise<void> {
    await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
    const temporary = `${this.path}.new`;
    await writeFile(temporary, JSON.stringify({ format: FORMAT, held }), { mode: 0o600 });
    await rename(temporary, this.path);
  }
}

function parse(text: string): readonly HeldClaim[] {
  const { format, held }: { format?: unknown; held?: unknown } = JSON.parse(text);
  if (format !== FORMAT || !Array.isArray(held)) {
    throw new Error(`its format is ${JSON.stringify(format)}, not ${FORMAT}`);
  }
  return held.map((one: HeldClaim) => {
    const problem = claimProblem(one.claim);
    if (
      problem !== undefined ||
      typeof one.target !== 'string' ||
      !Array.isArray(one.attachment?.addresses)
    ) {
      throw new Error(problem ?? 'an attachment has no network or no addresses');
    }
    return one;
  });
}
