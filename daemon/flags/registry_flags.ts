// Reads the flags of skeind that name registries. The flags have dockerd's names. Pure.
import { parseCidr } from '../../shared/model/networks/cidr.ts';

const HOST = /^(?:[a-zA-Z0-9](?:[a-zA-Z0-9._-]*[a-zA-Z0-9])?|\[[a-fA-F0-9:]+\])(?::\d{1,5})?$/;

export interface RegistryFlags {
  readonly insecureRegistries: readonly string[];
  /** Registry that replaces Docker Hub. Empty for Docker Hub itself. */
  readonly defaultRegistry: string;
  /** URLs that skeind asks first for images of Docker Hub. */
  readonly registryMirrors: readonly string[];
}

/** @param fail makes an error with this message */
export function readRegistryFlags(
  values: {
    readonly 'insecure-registry'?: readonly string[];
    readonly 'default-registry'?: string;
    readonly 'registry-mirror'?: readonly string[];
  },
  fail: (message: string) => Error,
): RegistryFlags {
  const defaultRegistry = values['default-registry'] ?? '';
  const registryMirrors = (values['registry-mirror'] ?? []).map(readMirror);
  if (defaultRegistry !== '' && registryMirrors.length > 0) {
    throw fail('--registry-mirror is for Docker Hub, which --default-registry replaces: give one of them');
  }
  return {
    insecureRegistries: (values['insecure-registry'] ?? []).map(readInsecure),
    defaultRegistry: defaultRegistry === '' ? '' : readHost('--default-registry', defaultRegistry),
    registryMirrors,
  };

  function readHost(flag: string, text: string): string {
    // People copy the address from a browser.
    const host = text.replace(/^https?:\/\//i, '').replace(/\/$/, '');
    if (!HOST.test(host)) {
      throw fail(`${flag} takes HOST or HOST:PORT, not '${text}'`);
    }
    return host;
  }

  function readInsecure(text: string): string {
    return parseCidr(text) === undefined ? readHost('--insecure-registry', text) : text;
  }

  function readMirror(text: string): string {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    const shown = text.replace(/\/\/.*@/, '//');
    if (url?.protocol !== 'https:' && url?.protocol !== 'http:') {
      throw fail(`--registry-mirror takes https://HOST or http://HOST, not '${shown}'`);
    }
    if (url.username !== '' || url.password !== '') {
      throw fail(`--registry-mirror takes no user name or password (${url.host}): mirrors are asked without`);
    }
    if (url.search !== '' || url.hash !== '') {
      throw fail(`--registry-mirror takes no query or fragment (${url.host})`);
    }
    return url.href;
  }
}
