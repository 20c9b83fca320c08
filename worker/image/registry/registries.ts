// Makes a client for each pull. All clients share this node's proxies, certificates, tokens and insecure hosts.
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import type { FoundRepository, RegistryAuth } from '../api.ts';
import { familiarName, type Reference } from '../../../shared/image_reference.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { Authorizer } from './authorization.ts';
import { RegistryClient } from './client.ts';
import { Connector, type ConnectionSettings } from './connection.ts';
import { type Host, type HostOptions, hostOf, mirrorsOf, registryOfAddress } from './hosts.ts';
import { explainLogin } from './failures.ts';
import { HttpClient } from './http.ts';
import { HurriedNetwork } from './hurried_network.ts';
import { PushClient } from './push_client.ts';
import { searchCatalog, searchDockerHub, type SearchOptions } from './search.ts';
import { InsecureHosts } from './insecure.ts';
import { type Network, systemNetwork } from './network.ts';
import { isLoopback, ProxyRules, type ProxySettings } from './proxy.ts';
import { Source, type SourceOptions } from './source.ts';
import { trustOptions, type TrustOptions, TrustStore } from './trust.ts';

export interface RegistriesDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Tests pass one that stays on this machine. */
  readonly network?: Network;
}

export interface RegistryOptions extends HostOptions {
  /** Absent: no proxy. */
  readonly proxy?: ProxySettings;
  /** Absent: the system's certificate authorities alone. */
  readonly trust?: TrustOptions;
}

interface Way {
  readonly http: HttpClient;
  readonly authorizer: Authorizer;
}

/**
 * Time limit for DNS and TCP together. The kernel repeats the first packet three times within it, so a lossy line can still
 * connect.
 */
const CONNECT_MS = 10_000;

export class Registries {
  private readonly dependencies: RegistriesDependencies;
  private readonly options: RegistryOptions;
  private readonly insecure: InsecureHosts;
  private readonly trust: TrustStore;
  private readonly patient: Way;
  private readonly hurried: Way;

  constructor(dependencies: RegistriesDependencies, options: RegistryOptions) {
    const { clock, network = systemNetwork } = dependencies;
    this.dependencies = dependencies;
    this.options = options;
    const proxies = new ProxyRules(options.proxy ?? { http: '', https: '', none: '' });
    this.insecure = new InsecureHosts({ clock, network, proxies }, options.insecure);
    this.trust = new TrustStore(options.trust ?? trustOptions({}, ''));
    const wayBy = (out: Network): Way => {
      const http = new HttpClient(new Connector({ network: out, proxies }));
      return { http, authorizer: new Authorizer({ http, clock }) };
    };
    this.patient = wayBy(network);
    this.hurried = wayBy(new HurriedNetwork(network, clock));
  }

  /**
   * @param isHurried for optional requests, with a short time limit
   * @throws SkeinError `bad-certificates`, `bad-proxy`
   */
  async client(
    reference: Reference,
    credentials: RegistryAuth | undefined,
    { isHurried } = { isHurried: false },
  ): Promise<RegistryClient> {
    const way = isHurried ? this.hurried : this.patient;
    const { registry, path } = reference;
    const hosts = [...mirrorsOf(registry, this.options), hostOf(registry, this.options)];
    const scope = `repository:${path}:pull`;
    const sources = await Promise.all(hosts.map((host) => this.source(way, host, { scope, credentials })));
    return new RegistryClient(this.dependencies, {
      sources,
      repository: path,
      image: familiarName(reference),
    });
  }

  /** @throws SkeinError `bad-certificates`, `bad-proxy` */
  async pushClient(reference: Reference, credentials: RegistryAuth | undefined): Promise<PushClient> {
    const { registry, path } = reference;
    const pushScope = `repository:${path}:pull,push`;
    const requester = { scope: pushScope, pushScope, credentials };
    const source = await this.source(this.patient, hostOf(registry, this.options), requester);
    return new PushClient(
      { clock: this.dependencies.clock },
      { source, repository: path, image: familiarName(reference) },
    );
  }

  /**
   * Finds repositories by a part of their name.
   * @param registry as in a canonical reference. Only Docker Hub has a search; of others the list of repositories is read.
   */
  async search(registry: string, options: SearchOptions): Promise<readonly FoundRepository[]> {
    const { dockerHubSearch = this.options.dockerHub } = this.options;
    const host = hostOf(registry, this.options);
    const { credentials } = options;
    if (host.kind === 'hub') {
      const asked = { scope: '', credentials, apiVersion: 1 } as const;
      const source = await this.source(this.patient, { ...host, name: dockerHubSearch }, asked);
      return searchDockerHub(source, options);
    }
    const source = await this.source(this.patient, host, { scope: 'registry:catalog:*', credentials });
    return searchCatalog(source, options);
  }

  /**
   * Checks credentials at their registry.
   * @returns an identity token that can replace the password. Empty if the registry has no such tokens.
   * @throws SkeinError `login-failed`, `registry-unreachable`
   */
  async login(credentials: RegistryAuth, signal: AbortSignal): Promise<string> {
    const host = hostOf(registryOfAddress(credentials.serverAddress), this.options);
    let identityToken = '';
    const source = await this.source(this.patient, host, {
      scope: '',
      credentials,
      onIdentityToken: (token) => {
        identityToken = token;
      },
    });
    const work = new ChildAbort(signal);
    try {
      const answer = await source.askPatiently({ path: '' }, work.signal);
      answer.body.destroy();
      return identityToken;
    } catch (error) {
      signal.throwIfAborted();
      throw explainLogin(error, host);
    } finally {
      work.release();
    }
  }

  private async source(
    way: Way,
    host: Host,
    requester: Pick<SourceOptions, 'scope' | 'pushScope' | 'credentials' | 'onIdentityToken' | 'apiVersion'>,
  ): Promise<Source> {
    const { clock } = this.dependencies;
    return new Source(
      { ...way, clock },
      {
        ...requester,
        host,
        settings: await this.settingsFor(host),
        // Mirrors belong to others, and must not get Docker Hub's credentials.
        credentials: host.kind === 'mirror' ? undefined : requester.credentials,
        mayBeOpen: (name) => this.insecure.has(name),
      },
    );
  }

  private async settingsFor({ name, kind }: Host): Promise<ConnectionSettings> {
    const [context, isInsecure] = await Promise.all([
      this.trust.contextFor(name),
      // Docker Hub's certificate is always checked, so its name is not resolved here.
      kind === 'hub' ? isLoopback(name.replace(/:\d+$/, '')) : this.insecure.has(name),
    ]);
    return { context, isVerified: !isInsecure, connectMs: CONNECT_MS };
  }
}
