// What `docker info` shows about registries: insecure ones, mirrors of Docker Hub, and proxies.
import { parseCidr } from '../../../../shared/model/networks/cidr.ts';
import type { RegistryBackend } from '../../backend.ts';

/** Docker Hub's name in the configuration of docker's clients. Credentials for it are kept under this name. */
const DOCKER_HUB_ADDRESS = 'https://index.docker.io/v1/';
/** Local registries are always insecure. */
const LOCAL = ['::1/128', '127.0.0.0/8'];

export function writeRegistries(registries: RegistryBackend): Record<string, unknown> {
  const { insecureRegistries, registryMirrors, defaultRegistry, proxy } = registries;
  const names = insecureRegistries.filter((text) => parseCidr(text) === undefined);
  const insecure = names.map((name) => ({ Name: name, Mirrors: [], Secure: false, Official: false }));
  const hub = { Name: 'docker.io', Mirrors: registryMirrors, Secure: true, Official: true };
  return {
    IndexServerAddress: defaultRegistry || DOCKER_HUB_ADDRESS,
    RegistryConfig: {
      InsecureRegistryCIDRs: [...LOCAL, ...insecureRegistries.filter((text) => !names.includes(text))],
      IndexConfigs: Object.fromEntries([...insecure, hub].map((index) => [index.Name, index])),
      Mirrors: registryMirrors,
    },
    HttpProxy: withoutCredentials(proxy.http),
    HttpsProxy: withoutCredentials(proxy.https),
    NoProxy: proxy.none,
  };
}

/** As dockerd masks them. */
function withoutCredentials(proxy: string): string {
  return proxy.replace(/^([^/]*\/\/)?.*@/, '$1xxxxx:xxxxx@');
}
