// Traefik's labels of one service. It notes which ones were read, so that the rest can be named. Pure.
import type { ServiceSpec } from '../../client/types.ts';

export class TraefikLabels {
  /** By the key in lower case, because Traefik reads any case. */
  private readonly labels = new Map<string, { readonly key: string; readonly value: string }>();
  private readonly read = new Set<string>();

  /** The label of a later spec wins. */
  constructor(...specs: readonly ServiceSpec[]) {
    for (const { Labels, TaskTemplate } of specs) {
      for (const [key, value] of Object.entries({ ...TaskTemplate.ContainerSpec.Labels, ...Labels })) {
        if (/^traefik\./i.test(key)) {
          this.labels.set(key.toLowerCase(), { key, value: value.trim() });
        }
      }
    }
  }

  /** Equal for equal labels. */
  get text(): string {
    return JSON.stringify([...this.labels].map(([key, { value }]) => [key, value]).sort());
  }

  /** As they were written. */
  get unread(): readonly string[] {
    return [...this.labels].filter(([key]) => !this.read.has(key)).map(([, { key }]) => key);
  }

  /** Leaves the label unread. */
  peek(key: string): string | undefined {
    return this.labels.get(key.toLowerCase())?.value;
  }

  take(key: string): string | undefined {
    this.read.add(key.toLowerCase());
    return this.peek(key);
  }

  takeList(key: string): readonly string[] {
    return listOf(this.take(key));
  }

  takeSwitch(key: string): boolean {
    return /^(true|t|1)$/i.test(this.take(key) ?? '');
  }

  /** The whole keys below a prefix, as they were written. */
  keysBelow(prefix: string): readonly string[] {
    const start = `${prefix.toLowerCase()}.`;
    return [...this.labels].filter(([key]) => key.startsWith(start)).map(([, { key }]) => key);
  }

  /** The words that follow a prefix, in lower case. */
  namesBelow(prefix: string): readonly string[] {
    const nameOf = (key: string) => key.slice(prefix.length + 1).split('.', 1)[0] ?? '';
    return [...new Set(this.keysBelow(prefix).map((key) => nameOf(key).toLowerCase()))];
  }

  /** For labels that need no counterpart. */
  skip(pattern: RegExp): void {
    for (const key of this.labels.keys()) {
      if (pattern.test(key)) {
        this.read.add(key);
      }
    }
  }
}

export function listOf(value = ''): readonly string[] {
  return value
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
