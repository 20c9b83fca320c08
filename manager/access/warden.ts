// Judges changes by the role `deploy` against one state of the store. Each method throws for an object of another stack, and
// returns what the change uses beyond its allowances. Pure.
import { needsAllowance, needsRole, outsideStacks } from '../../shared/access/errors.ts';
import {
  type Excess,
  excessesAmong,
  type Rights,
  refuseExcesses,
  scopeOf,
  serviceExcesses,
} from '../../shared/access/excess.ts';
import { sharesStack } from '../../shared/access/image_names.ts';
import { dataSpecReach } from '../../shared/access/reach/data.ts';
import { volumeReach } from '../../shared/access/reach/mounts.ts';
import { networkReach } from '../../shared/access/reach/networks.ts';
import {
  isOwnName,
  possibleStacks,
  type Reach,
  type Scope,
  stackOf,
  type Surroundings,
} from '../../shared/access/reach/reach.ts';
import { isCertificateSecret } from '../../shared/api/https_labels.ts';
import { SkeinError } from '../../shared/errors.ts';
import { isId } from '../../shared/ids.ts';
import { allowancesAmong, coversStack } from '../../shared/model/access.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { Annotations } from '../../shared/model/meta.ts';
import type { NetworkSpec } from '../../shared/model/networks/network.ts';
import type { Operation } from '../../shared/model/operation.ts';
import type { ConfigSpec, DataKind } from '../../shared/model/secret.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { RolloutWish } from '../../shared/model/stack.ts';
import { dataText, isFolder } from '../../shared/model/volumes/volume.ts';
import type { Intent } from '../../shared/protocol/access.ts';
import type { Peer } from '../../shared/protocol/peer.ts';
import { readSecret } from '../certificates/bundle.ts';
import { notFound } from '../control/errors.ts';
import type { ReadView } from '../store/api.ts';
import { serviceRivalry, subnetRivalry } from './rivalry.ts';
import { livingGrant } from './state.ts';
import { surroundingsIn } from './surroundings.ts';

/** A deploy cuts the name of a secret or config to this, and adds the digest of its content. */
const DATA_NAME_BASE = 47;
const DIGEST = /\.[0-9a-f]{16}$/;

type Noun = 'service' | 'network' | DataKind;

/** Undefined for a caller with all rights. @throws SkeinError `grant-ended`, `needs-role` */
export function wardenOf(view: ReadView, peer: Peer, now: number): Warden | undefined {
  if (peer.kind !== 'local' || peer.grantId === undefined) {
    return undefined;
  }
  const grant = livingGrant(view, peer.grantId, now);
  if (grant.role === 'view') {
    throw needsRole(grant, 'deploy', 'a change');
  }
  return grant.role === 'admin'
    ? undefined
    : new Warden(view, { grant, allowances: allowancesAmong(view.all('access')) });
}

export class Warden {
  private readonly view: ReadView;
  private readonly rights: Rights;
  private readonly surroundings: Surroundings;

  constructor(view: ReadView, rights: Rights, surroundings = surroundingsIn(view)) {
    this.view = view;
    this.rights = rights;
    this.surroundings = surroundings;
  }

  /** @throws SkeinError `needs-allowance` */
  refuse(excesses: readonly Excess[]): void {
    refuseExcesses(this.rights.grant, excesses);
  }

  /** @param what such as "changing a node" */
  requireAdmin(what: string): never {
    throw needsRole(this.rights.grant, 'admin', what);
  }

  isOwn(stack: string): boolean {
    return coversStack(this.rights.grant, stack);
  }

  requireStack(what: string, stack: string): void {
    if (!this.isOwn(stack)) {
      throw outsideStacks(this.rights.grant, what, stack);
    }
  }

  /** The stored spec counts too, because a service that an admin has let reach outside is closed. */
  service(before: ServiceSpec | undefined, after: ServiceSpec | undefined): readonly Excess[] {
    const { view, rights, surroundings } = this;
    return [
      ...this.judge('service', before, after, (spec, scope) =>
        serviceRivalry({ view, scope, before, after: spec }),
      ),
      ...[...new Set([after, before])].flatMap((spec) =>
        spec ? serviceExcesses(spec, rights, surroundings) : [],
      ),
    ];
  }

  network(before: NetworkSpec | undefined, after: NetworkSpec | undefined): readonly Excess[] {
    if (before?.ingress) {
      this.requireAdmin('changing the ingress network');
    }
    return this.judge('network', before, after, (spec, scope) => [
      ...networkReach(spec, scope),
      ...subnetRivalry(this.view, spec),
    ]);
  }

  /** @param ref the id or name of the stored object, or of one of its versions */
  data(kind: DataKind, ref: string, after: ConfigSpec | undefined): readonly Excess[] {
    return this.judge(kind, surroundingsIn(this.view).data(kind, ref), after, (spec, scope) => [
      ...dataSpecReach(spec, scope),
      ...(kind === 'secret' ? certificateReach(spec) : []),
    ]);
  }

  /** For moves, mirrors, releases and backups. No allowance opens these for another's volume or for a folder of a host. */
  requireVolume(name: string): void {
    const { grant } = this.rights;
    if (isFolder(name)) {
      this.requireAdmin(`work on the ${dataText(name)} of a host`);
    }
    const request = { name, driver: '', options: {}, labels: {} };
    const isOwnIn = (stack: string) =>
      this.isOwn(stack) &&
      volumeReach(request, this.scopeOf({ name, labels: { [STACK_LABEL]: stack } })).every(
        ({ kind }) => kind !== undefined && kind !== 'volume',
      );
    if (!possibleStacks(name).some(isOwnIn)) {
      const message = `volume ${name} belongs to none of the stacks that ${grant.name} has: ${grant.stacks.join(', ')}`;
      throw new SkeinError('denied', 'outside-stacks', message);
    }
  }

  requireOperation(operation: Operation): void {
    switch (operation.kind) {
      case 'rollout':
        this.requireStack(`operation ${operation.id}`, operation.rollout.stack);
        this.requireWatched(operation.rollout);
        return;
      case 'move':
        this.requireVolumes(operation.move.names);
        return;
      case 'mirror':
        this.requireVolumes(operation.mirror.names);
        return;
      case 'restore':
        this.requireRestore(operation.restore);
        return;
      case 'backup':
        if (operation.author !== this.rights.grant.name) {
          this.requireAdmin("cancelling another person's backup");
        }
    }
  }

  /** A backup pauses the writers of all stacks, and pushes their older backups out. */
  requireBackups(): void {
    const { grant, allowances } = this.rights;
    if (!allowances.some(({ stack, kind }) => kind === 'backup' && sharesStack(grant, stack))) {
      const allowance = { stack: grant.stacks[0] ?? '', kind: 'backup', value: '' };
      throw needsAllowance(grant, 'a backup takes the data of all stacks', allowance);
    }
  }

  requireVolumes(names: readonly string[]): void {
    for (const name of names) {
      this.requireVolume(name);
    }
  }

  requireRestore({ names, as }: { readonly names: readonly string[]; readonly as: string }): void {
    if (names.length === 0) {
      this.requireAdmin('restoring all lost data');
    }
    this.requireVolumes(as === '' ? names : [...names, as]);
  }

  /** What a client is about to ask for, before any of it exists. */
  intent(intent: Intent): readonly Excess[] {
    const { view } = this;
    const ahead = new Warden(view, this.rights, surroundingsIn(view, intent));
    const stored = (name: string) => view.byName('service', name)[0]?.spec;
    this.requireVolumes(intent.volumes);
    return [
      ...intent.services.flatMap((spec) => ahead.service(stored(spec.name), spec)),
      ...intent.removedServices.flatMap((id) => this.service(view.get('service', id)?.spec, undefined)),
      ...intent.networks.flatMap((spec) => this.network(undefined, spec)),
      ...intent.secrets.flatMap((spec) => this.data('secret', spec.name, spec)),
      ...intent.configs.flatMap((spec) => this.data('config', spec.name, spec)),
    ];
  }

  /** The whole plan is judged once. Its steps can make and name only what this has seen, whichever leader takes them. */
  rollout(wish: RolloutWish): readonly Excess[] {
    const { view } = this;
    const planned = [...wish.handovers, ...wish.services];
    this.requireWatched(wish);
    for (const id of [...wish.displacedNetworks, ...wish.prunedNetworks]) {
      // A step would take any other text for the name of a later network.
      if (view.get('network', id) === undefined && !isId(id)) {
        throw notFound('network', id);
      }
      this.network(view.get('network', id)?.spec, undefined);
    }
    const ofData = wish.data.flatMap(({ kind, id, sourceId, labels }) => {
      const source = view.get(kind, sourceId)?.spec;
      const name = view.get(kind, id)?.spec.name ?? '';
      this.data(kind, sourceId, undefined);
      return this.data(kind, id, source && { ...source, name, labels });
    });
    const intent = {
      services: planned.map(({ spec }) => spec),
      removedServices: [...wish.removedFirst, ...wish.removedLast, ...planned.map(({ id }) => id)],
      networks: wish.networks,
      secrets: [],
      configs: [],
      volumes: [],
    };
    return [...this.intent(intent), ...ofData];
  }

  private requireWatched({ watched }: Pick<RolloutWish, 'watched'>): void {
    for (const { spec } of watched.flatMap(({ name }) => this.view.byName('service', name))) {
      this.requireStack(`service ${spec.name}`, stackOf(spec));
    }
  }

  private scopeOf(object: Annotations): Scope {
    return scopeOf(object, this.rights, this.surroundings);
  }

  /** @param before undefined for a new object @param after undefined for a removal */
  private judge<Spec extends Annotations>(
    noun: Noun,
    before: Annotations | undefined,
    after: Spec | undefined,
    reach: (spec: Spec, scope: Scope) => readonly Reach[],
  ): readonly Excess[] {
    if (before !== undefined) {
      this.requireStack(`${noun} ${before.name}`, stackOf(before));
    }
    if (after === undefined) {
      return [];
    }
    const scope = this.scopeOf(after);
    const subject = `${noun} ${after.name}`;
    if (before !== undefined && stackOf(before) !== scope.stack) {
      this.requireAdmin(`taking ${subject} out of its stack`);
    }
    if (scope.stack === '') {
      const message = `${subject} belongs to no stack, so only an admin can make it: give it the label ${STACK_LABEL}=STACK`;
      throw new SkeinError('denied', 'outside-stacks', message);
    }
    this.requireStack(subject, scope.stack);
    const reaches = [...(before === undefined ? nameReach(noun, scope) : []), ...reach(after, scope)];
    return excessesAmong(reaches, subject, scope.stack, this.rights);
  }
}

/** A name begins with that of its stack, so that nobody takes the names that another stack will need. */
function nameReach(noun: Noun, scope: Scope): readonly Reach[] {
  const { name, stack } = scope;
  const prefix = `${stack}_`;
  const isData = noun === 'secret' || noun === 'config';
  const isCut =
    isData && prefix.length > DATA_NAME_BASE && name.startsWith(`${prefix.slice(0, DATA_NAME_BASE)}.`);
  const isRelease = noun === 'config' && name.replace(/\d+$/, '') === `${stack}.release.`;
  if (isCut || isRelease || (name.startsWith(prefix) && isOwnName(name, scope))) {
    return [];
  }
  const text = name.startsWith(prefix)
    ? 'has a name of another stack'
    : `has a name that does not begin with ${prefix}`;
  const value = isData ? name.replace(DIGEST, '') : name;
  return [noun === 'service' ? { text } : { text, kind: noun, value }];
}

/** The entry nodes would serve it for these hosts, whichever stack has them. A version without data is never served. */
function certificateReach({ labels, data }: ConfigSpec): readonly Reach[] {
  const hosts = isCertificateSecret(labels) && data.length > 0 ? readSecret(data).names : [];
  return hosts.map((value) => ({ text: `is a certificate for ${value}`, kind: 'certificate', value }));
}
