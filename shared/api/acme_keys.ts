// Reads the keys of a DNS hook, which become its environment. No message has a value, or a line that may be one. Pure.

/** The longest are RSA keys in base64. */
export const MAX_ACME_KEYS_BYTES = 32 * 1024;

const LINE = /^(?:export\s+)?([A-Za-z_]\w{0,63})=([^\0]*)$/;
/** These choose what a program loads and runs, or where it leaves what it knows. */
const REFUSED = [
  /^(?:PATH|HOME|TMPDIR|ENV|IFS|CDPATH|GLOBIGNORE|PS4|SHELL|SHELLOPTS|BASH.*|ZDOTDIR|XDG_.*|_.*)$/,
  /^(?:LD_.*|GCONV_PATH|GLIBC_TUNABLES|LOCPATH|NLSPATH|MALLOC_.*|OPENSSL_.*|SSLKEYLOGFILE|CURL_HOME|WGETRC)$/,
  /^(?:NODE_.*|PYTHON.*|PERL.*|RUBY.*|GEM_.*|PHPRC|PHP_INI_.*|JAVA_.*|JDK_.*|CLASSPATH)$/,
  // Of acme.sh.
  /^(?:LE_.*|DEBUG|LOG_FILE|SYS_LOG|HTTP_HEADER|ACCOUNT_CONF_PATH|DOMAIN_CONF|CA_CONF|ACME_OPENSSL_BIN)$/,
];

export type DnsKeys =
  | { readonly keys: ReadonlyMap<string, string>; readonly problem?: undefined }
  | { readonly keys?: undefined; readonly problem: string };

/** Takes lines of `KEY=VALUE`, also with `export` and quotes as acme.sh's manual has them. Nothing is expanded. */
export function readDnsKeys(text: string): DnsKeys {
  if (text.length > MAX_ACME_KEYS_BYTES) {
    return { problem: `it has more than ${MAX_ACME_KEYS_BYTES} bytes` };
  }
  const keys = new Map<string, string>();
  for (const [at, line] of text
    .split('\n')
    .map((one) => one.trim())
    .entries()) {
    if (line === '' || line.startsWith('#')) {
      continue;
    }
    const [, name = '', given = ''] = LINE.exec(line) ?? [];
    const value = /^(["'])(.*)\1$/.exec(given)?.[2] ?? given;
    // A bare token in base64 ends with `=` or `==`.
    if (/^=?$/.test(value)) {
      return { problem: `line ${at + 1} is not KEY=VALUE` };
    }
    if (REFUSED.some((names) => names.test(name))) {
      return {
        problem: `line ${at + 1} sets ${name}, which changes how programs run: give only the provider's keys`,
      };
    }
    if (keys.has(name)) {
      return { problem: `line ${at + 1} sets a key a second time` };
    }
    keys.set(name, value);
  }
  return { keys };
}
