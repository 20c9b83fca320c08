// Reads the flags of skeind that name registries. The flags have dockerd's names. Pure.
import { parseCidr } from '../../shared/model/networks/cidr.ts';
import { parseProxy } from '../../worker/image/registry/proxy.ts';

const HOST = /^(?:[a-zA-Z0-9](?:[a-zA-Z0-9._-]*[a-zA-Z0-9])?|\[[a-fA-F0-9:]+\])(?::\d{1,5})?$/;

export interface RegistryFlags {
  readonly insecureRegistries: readonly string[];
  /** Registry that replaces Docker Hub. Empty for Docker Hub itself. */
  readonly defaultRegistry: string;
  /** URLs that skeind asks first for images of Docker Hub. */
  readonly registryMirrors: readonly string[];
  /** Variables that replace those of skeind's environment. */
  readonly proxyVariables: Readonly<Record<string, string>>;
}

/** @param fail makes an error with this message */
export function readRegistryFlags(
  values: {
    readonly 'insecure-registry'?: readonly string[];
    readonly 'default-registry'?: string;
    readonly 'registry-mirror'?: readonly string[];
    readonly 'http-proxy'?: string;
    readonly 'https-proxy'?: string;
    readonly 'no-proxy'?: string;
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
    proxyVariables: { ...readProxy('http-proxy'), ...readProxy('https-proxy'), ...readProxy('no-proxy') },
  };

  /** In both cases, because the programs that skeind starts differ in which they read. */
  function readProxy(flag: 'http-proxy' | 'https-proxy' | 'no-proxy'): Record<string, string> {
    const value = values[flag];
    if (value && flag !== 'no-proxy') {
      parseProxy(`--${flag}`, value);
    }
    const name = flag.replace('-', '_');
    return value === undefined ? {} : { [name]: value, [name.toUpperCase()]: value };
  }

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
