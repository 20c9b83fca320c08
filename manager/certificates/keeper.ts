// The leader's loop that gives each routed host a certificate at once: a brought one, its wildcard's, or one of the local CA.
// It also removes those that nobody needs. It never waits for another machine: `acme/orderer.ts` does.
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import { type Certificate, ISSUERS_ID } from '../../shared/model/certificate.ts';
import { hasFeature } from '../../shared/model/features.ts';
import { namedByDomains } from '../../shared/model/networks/domains.ts';
import { same } from '../../shared/model/same.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Random } from '../../shared/random.ts';
import type { StoreChange } from '../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../store/loops/due_loop.ts';
import { BroughtCertificates } from './brought.ts';
import { namesCovering } from './bundle.ts';
import { isOrdered, localSigningTime, needsLocalSigning, removalTime } from './policy.ts';
import { changesSettings, settingsOf } from './served.ts';
import { localRoot, signLocally } from './signing.ts';
import { coveringWildcard, hostsConcerned, sharedCertificate } from './wildcards.ts';

export interface KeeperDependencies extends DueLoopDependencies {
  readonly random: Random;
}

/** Stands for the work that belongs to no host. */
const NO_HOST = '';
/** How often a host asks whether the last manager has been upgraded. */
const UPGRADE_POLL_MS = 1_000;
const NO_META = { version: 0, createdAt: 0, updatedAt: 0 };

export class CertificateKeeper implements Startable {
  private readonly dependencies: KeeperDependencies;
  private readonly brought: BroughtCertificates;
  private readonly loop: DueLoop;
  /** For work that several hosts need, and that should be done once. */
  private readonly common = new WorkQueue();

  constructor(dependencies: KeeperDependencies) {
    this.dependencies = dependencies;
    this.brought = new BroughtCertificates(dependencies);
    this.loop = new DueLoop(dependencies, {
      isByTimeOfDay: true,
      all: () => {
        this.brought.noteAll();
        return this.allHosts();
      },
      affectedBy: (change) => this.affectedBy(change),
      handle: (host) => this.handle(host),
    });
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  private allHosts(): readonly string[] {
    const { view } = this.dependencies.store;
    return [
      ...(view.count('issuers') > 0 ? [NO_HOST] : []),
      ...view.servicesWithDomains().flatMap(hostsOf),
      ...Array.from(view.all('certificate'), ({ id }) => id),
    ];
  }

  private affectedBy(change: StoreChange): readonly string[] {
    if (change.table === 'service') {
      const hosts = new Set(hostsOf(change.object));
      const before = new Set(change.action === 'update' ? hostsOf(change.previous) : []);
      return [...hosts, ...before].filter((host) => hosts.has(host) !== before.has(host));
    }
    if (change.table === 'secret') {
      return this.brought.note(change.object) ? [NO_HOST] : [];
    }
    if (change.table === 'certificate') {
      return hostsConcerned(this.dependencies.store.view, change);
    }
    return changesSettings(change) ? this.allHosts() : [];
  }

  private async handle(host: string): Promise<number | undefined> {
    const { store } = this.dependencies;
    await this.common.run(() => this.readSecrets());
    if (host === NO_HOST) {
      await this.dropUnwantedAccount();
      return undefined;
    }
    const { view } = store;
    const stored = view.get('certificate', host);
    if (view.servicesByHost(host).length === 0) {
      return stored && this.retire(stored);
    }
    // Once the issuers are stored, no earlier release becomes a manager.
    if (view.count('issuers') === 0 && !view.managers().every((node) => hasFeature(node, 'domains'))) {
      return store.timeOfDay() + UPGRADE_POLL_MS;
    }
    return this.provide(stored ?? { id: host, meta: NO_META, isRenewalAsked: false });
  }

  private async readSecrets(): Promise<void> {
    const names = await this.brought.catchUp();
    const hasWildcard = [...names].some((name) => name.startsWith('*.'));
    for (const host of hasWildcard ? this.allHosts() : names) {
      if (namesCovering(host).some((name) => names.has(name))) {
        this.loop.ask(host);
      }
    }
  }

  /** Without an account, the proxies pass challenges on to the services. */
  private async dropUnwantedAccount(): Promise<void> {
    const { store } = this.dependencies;
    if (store.view.get('issuers', ISSUERS_ID)?.account === undefined) {
      return;
    }
    await store.update((tx) => {
      const issuers = tx.get('issuers', ISSUERS_ID);
      if (issuers !== undefined && settingsOf(tx) === undefined) {
        tx.update('issuers', { ...issuers, account: undefined, failure: undefined });
      }
    });
  }

  private async provide(stored: Certificate): Promise<number | undefined> {
    const { store, random } = this.dependencies;
    const root = await this.common.run(() => localRoot(store, random));
    const now = store.timeOfDay();
    const hasCa = isOrdered(stored.id, settingsOf(store.view));
    const covering = this.brought.covering(stored.id);
    // Clients would not trust the local CA either, and an expired certificate shows what is wrong.
    const brought = covering.find(({ notAfter }) => notAfter > now) ?? (hasCa ? undefined : covering[0]);
    const isDue = needsLocalSigning(stored.issued, now) || (stored.isRenewalAsked && !hasCa);
    const wildcard = coveringWildcard(store.view, stored.id);
    const shared =
      wildcard === undefined ? undefined : sharedCertificate(store.view.get('certificate', wildcard), now);
    const issued =
      shared ??
      (brought === undefined && isDue ? await signLocally(root, stored.id, now, random) : stored.issued);
    await this.change(stored, {
      brought,
      issued,
      unusedSince: undefined,
      ...((!hasCa || wildcard !== undefined) && {
        order: undefined,
        failure: undefined,
        isRenewalAsked: false,
      }),
    });
    const againAt = brought?.notAfter ?? localSigningTime(issued);
    return againAt > now ? againAt : undefined;
  }

  private async retire(stored: Certificate): Promise<number | undefined> {
    const { store } = this.dependencies;
    const { id, issued } = stored;
    const unusedSince = Math.min(stored.unusedSince ?? Infinity, store.timeOfDay());
    const removeAt = removalTime(issued, unusedSince);
    if (store.timeOfDay() < removeAt) {
      await this.change(stored, { unusedSince, brought: undefined });
      return removeAt;
    }
    await store.update((tx) => tx.remove('certificate', id));
    return undefined;
  }

  /** Gives way to another writer, whose commit brings the host here again. */
  private async change(stored: Certificate, fields: Partial<Certificate>): Promise<void> {
    if (Object.entries(fields).every(([name, value]) => same(Reflect.get(stored, name), value))) {
      return;
    }
    await this.dependencies.store.update((tx) => {
      const present = tx.get('certificate', stored.id);
      if (present === undefined) {
        tx.create('certificate', { ...stored, ...fields });
      } else if (same(present, stored)) {
        tx.update('certificate', { ...present, ...fields });
      }
    });
  }
}

function hostsOf({ spec }: Service): readonly string[] {
  return namedByDomains(spec).hosts;
}
