// Decides which hosts are asked for an image, and in which order. As in dockerd, only Docker Hub has mirrors, and they are asked
// first. Pure.
import { DOCKER_HUB } from '../../../shared/image_reference.ts';

export interface HostOptions {
  /** Registries (`host[:port]`) or address ranges that need no valid certificate and no TLS. */
  readonly insecure: readonly string[];
  /** Registry that replaces Docker Hub. Empty: Docker Hub itself. */
  readonly defaultRegistry: string;
  /** Host of Docker Hub's API. Only skeind passes the real one, so that tests never reach it. */
  readonly dockerHub: string;
  /** Host of Docker Hub's search. Absent: that of its API. */
  readonly dockerHubSearch?: string;
  /** URLs that are asked for Docker Hub's images first. */
  readonly mirrors?: readonly string[];
}

export interface Host {
  /** `host[:port]`, as in `--insecure-registry` and below `/etc/docker/certs.d`. */
  readonly name: string;
  readonly kind: 'hub' | 'mirror' | 'registry';
  /** Undefined if it is unknown. Only mirrors have one. */
  readonly scheme: 'http' | 'https' | undefined;
  /** What a mirror has before `/v2/`. */
  readonly path?: string;
}

/** The registry itself. @param registry as in a canonical reference */
export function hostOf(registry: string, { defaultRegistry, dockerHub }: HostOptions): Host {
  if (registry !== DOCKER_HUB) {
    return { name: registry, kind: 'registry', scheme: undefined };
  }
  return defaultRegistry === ''
    ? { name: dockerHub, kind: 'hub', scheme: undefined }
    : { name: defaultRegistry, kind: 'registry', scheme: undefined };
}

/** The mirrors, in the order in which they are asked. None if another registry replaces Docker Hub. */
export function mirrorsOf(registry: string, { defaultRegistry, mirrors = [] }: HostOptions): readonly Host[] {
  if (registry !== DOCKER_HUB || defaultRegistry !== '') {
    return [];
  }
  return mirrors.map((text) => {
    const url = new URL(text);
    const path = url.pathname.replace(/(?:\/v2)?\/?$/, '');
    return { name: url.host, kind: 'mirror', path, scheme: url.protocol === 'http:' ? 'http' : 'https' };
  });
}

/**
 * Turns the address of a login into a registry's name. Docker's clients send `https://index.docker.io/v1/` for Docker Hub, and
 * people type URLs.
 */
export function registryOfAddress(address: string): string {
  const name = address
    .trim()
    .replace(/^https?:\/\//i, '')
    .replace(/\/.*$/, '');
  return ['', 'docker.io', 'index.docker.io', 'registry-1.docker.io'].includes(name) ? DOCKER_HUB : name;
}
