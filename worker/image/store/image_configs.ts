// The configs of this node's images, each read and checked once. So the start of skeind need not wait for all of them.
import { SkeinError } from '../../../shared/errors.ts';
import type { ContentStore } from './content.ts';
import { type ParsedConfig, parseImageConfig } from '../documents.ts';

export interface ImageConfigsDependencies {
  readonly content: ContentStore;
  /** Whether the index has the image. */
  readonly isListed: (id: string) => boolean;
  /** Called once for a config that is missing or damaged. */
  readonly onLost: (id: string, error: SkeinError) => void;
}

export class ImageConfigs {
  private readonly dependencies: ImageConfigsDependencies;
  /** Undefined: lost. */
  private readonly known = new Map<string, ParsedConfig | undefined>();

  constructor(dependencies: ImageConfigsDependencies) {
    this.dependencies = dependencies;
  }

  /** Reads the file only in the first seconds after the start, until all are known. Undefined if it is lost. */
  get(id: string): ParsedConfig | undefined {
    const { content, isListed, onLost } = this.dependencies;
    if (!this.known.has(id) && isListed(id)) {
      try {
        this.known.set(id, parseImageConfig(content.documentAtStart(id), `image ${id}`));
      } catch (error) {
        if (!(error instanceof SkeinError && error.code === 'image-damaged')) {
          throw error;
        }
        this.known.set(id, undefined);
        onLost(id, error);
      }
    }
    return this.known.get(id);
  }

  has(id: string): boolean {
    return this.get(id) !== undefined;
  }

  set(id: string, config: ParsedConfig): void {
    this.known.set(id, config);
  }

  delete(id: string): void {
    this.known.delete(id);
  }
}
