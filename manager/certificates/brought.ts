// Knows which names the certificates in secrets cover. It reads a secret again only after a change.
import { isCertificateSecret } from '../../shared/api/https_labels.ts';
import { Slice } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { BroughtCertificate } from '../../shared/model/certificate.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type Secret, versionNumber, versionsKey } from '../../shared/model/secret.ts';
import type { Store } from '../store/api.ts';
import { type Bundle, namesCovering, readSecret } from './bundle.ts';

interface BroughtDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
}

export class BroughtCertificates {
  private readonly dependencies: BroughtDependencies;
  private readonly unread = new Set<Id>();
  private readonly namesBySecret = new Map<Id, readonly string[]>();
  private readonly byName = new Map<string, readonly BroughtCertificate[]>();

  constructor(dependencies: BroughtDependencies) {
    this.dependencies = dependencies;
  }

  noteAll(): void {
    this.namesBySecret.clear();
    this.byName.clear();
    for (const secret of this.dependencies.store.view.all('secret')) {
      this.note(secret);
    }
  }

  /** @returns whether the secret is or was a certificate */
  note({ id, versionOf, spec }: Secret): boolean {
    const originalId = versionOf?.id ?? id;
    const matters = isCertificateSecret(spec.labels) || this.namesBySecret.has(originalId);
    if (matters) {
      this.unread.add(originalId);
    }
    return matters;
  }

  /** Reads the noted secrets. @returns the names that they cover or have covered */
  async catchUp(): Promise<ReadonlySet<string>> {
    const changed: string[] = [];
    const slice = new Slice(this.dependencies.clock);
    for (const id of this.unread) {
      this.unread.delete(id);
      changed.push(...this.forget(id), ...this.learn(id));
      if (slice.isOver) {
        await slice.next();
      }
    }
    return new Set(changed);
  }

  /** The best first: an exact name before a wildcard, then the later end. */
  covering(host: string): readonly BroughtCertificate[] {
    return namesCovering(host).flatMap((name) =>
      (this.byName.get(name) ?? []).toSorted(
        (a, b) => b.notAfter - a.notAfter || (a.secretId < b.secretId ? -1 : 1),
      ),
    );
  }

  private forget(id: Id): readonly string[] {
    const names = this.namesBySecret.get(id) ?? [];
    this.namesBySecret.delete(id);
    for (const name of names) {
      const others = this.byName.get(name)?.filter(({ secretId }) => secretId !== id) ?? [];
      if (others.length === 0) {
        this.byName.delete(name);
      } else {
        this.byName.set(name, others);
      }
    }
    return names;
  }

  private learn(secretId: Id): readonly string[] {
    const bundle = this.read(secretId);
    if (bundle === undefined) {
      return [];
    }
    const { names, ...certificate } = bundle;
    this.namesBySecret.set(secretId, names);
    for (const name of names) {
      this.byName.set(name, [...(this.byName.get(name) ?? []), { ...certificate, secretId }]);
    }
    return names;
  }

  private read(id: Id): Bundle | undefined {
    const { store, log } = this.dependencies;
    const [newest = store.view.get('secret', id)] = store.view
      .byName('secret', versionsKey(id))
      .toSorted((a, b) => versionNumber(b) - versionNumber(a));
    try {
      return newest && isCertificateSecret(newest.spec.labels) ? readSecret(newest.spec.data) : undefined;
    } catch (error) {
      // An earlier release took the label without a check.
      log.warn({ name: newest?.spec.name, error: errorMessage(error) }, 'a secret is no certificate');
      return undefined;
    }
  }
}
