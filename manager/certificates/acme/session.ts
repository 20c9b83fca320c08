// The leader's dealings with one CA: the connection and the account. It ends when the settings or the leader change.
import type { AcmeSettings } from '../../../shared/api/https_labels.ts';
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import { createKey } from '../../../shared/identity/keys.ts';
import {
  type AcmeAccount,
  type Certificate,
  ISSUERS_ID,
  type Issuers,
} from '../../../shared/model/certificate.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { once } from '../../../shared/once.ts';
import type { RecordsDependencies } from '../dns/records.ts';
import { OrderError } from '../errors.ts';
import { nextFailure, retryTime } from '../policy.ts';
import type { AcmeCa, ConnectAcme } from './api.ts';

export interface AcmeDependencies extends RecordsDependencies {
  readonly connect: ConnectAcme;
  /** Of the challenges that this node's proxy answers, as it has told this leader. */
  readonly tokensAt: (nodeId: Id) => readonly string[];
}

export class AcmeSession {
  readonly settings: AcmeSettings;
  private readonly dependencies: AcmeDependencies;
  private readonly ended = new AbortController();
  private readonly logins = new WorkQueue();
  private readonly connection = once(() => this.dependencies.connect(this.settings, this.signal));

  constructor(dependencies: AcmeDependencies, settings: AcmeSettings) {
    this.dependencies = dependencies;
    this.settings = settings;
  }

  get signal(): AbortSignal {
    return this.ended.signal;
  }

  end(): void {
    this.ended.abort();
  }

  async ask<T>(call: (ca: AcmeCa) => Promise<T>): Promise<T> {
    const ca = await this.connection();
    this.signal.throwIfAborted();
    return call(ca);
  }

  /** Opens or updates the account if need be. Undefined after a failure, which is stored once for all hosts. */
  account(): Promise<AcmeAccount | undefined> {
    const { store, log } = this.dependencies;
    const { settings } = this;
    return this.logins.run(async () => {
      const { account: stored, failure: before } = store.view.get('issuers', ISSUERS_ID) ?? {};
      // An account is bound when it is opened, and stays so.
      const isBound = settings.binding === undefined || settings.binding.id === stored?.bindingId;
      const known = stored?.directory === settings.directory && isBound ? stored : undefined;
      if (known?.email === settings.email && before === undefined) {
        return known;
      }
      if (retryTime(before, settings, store.timeOfDay()) > store.timeOfDay()) {
        return undefined;
      }
      try {
        const account = await (known === undefined ? this.open() : this.update(known));
        await this.changeIssuers(() => ({ account, failure: undefined }));
        return account;
      } catch (error) {
        const failure = nextFailure({ failure: before }, error, settings, store.timeOfDay());
        await this.changeIssuers(() => ({ failure }));
        await this.forgetIfClosed(known, error);
        log.warn({ error: failure.reason }, 'the ACME account cannot be set up');
        return undefined;
      }
    });
  }

  async forgetIfClosed(used: AcmeAccount | undefined, error: unknown): Promise<void> {
    if (error instanceof OrderError && error.setback === 'no-account') {
      await this.changeIssuers(({ account }) =>
        account?.thumbprint === used?.thumbprint ? { account: undefined } : undefined,
      );
    }
  }

  /** @returns whether there was a change */
  changeIssuers(change: (issuers: Issuers) => Partial<Issuers> | undefined): Promise<boolean> {
    return this.dependencies.store.update((tx) => {
      this.signal.throwIfAborted();
      const issuers = tx.get('issuers', ISSUERS_ID);
      const fields = issuers && change(issuers);
      if (issuers !== undefined && fields !== undefined) {
        tx.update('issuers', { ...issuers, ...fields });
      }
      return fields !== undefined;
    });
  }

  changeCertificate(host: string, fields: Partial<Certificate>): Promise<void> {
    return this.dependencies.store.update((tx) => {
      this.signal.throwIfAborted();
      const certificate = tx.get('certificate', host);
      if (certificate !== undefined) {
        tx.update('certificate', { ...certificate, ...fields });
      }
    });
  }

  /** The key is stored only with its URL. A leader that dies in between leaves an empty account, which does no harm. */
  private async open(): Promise<AcmeAccount> {
    const { directory, email, binding } = this.settings;
    const keyPem = await createKey();
    const { url, thumbprint } = await this.ask((ca) => ca.openAccount(keyPem));
    return {
      directory,
      email,
      url,
      keyPem,
      thumbprint,
      restedAt: 0,
      ...(binding && { bindingId: binding.id }),
    };
  }

  private async update(account: AcmeAccount): Promise<AcmeAccount> {
    await this.ask((ca) => ca.updateEmail(account));
    return { ...account, email: this.settings.email };
  }
}
