// Reads the keys of a DNS hook, which become its environment. No message has a value, or a line that may be one. Pure.
import { readKeyFile } from '../formats/key_file.ts';

/** The longest are RSA keys in base64. */
export const MAX_ACME_KEYS_BYTES = 32 * 1024;

const NAME = /^[A-Za-z_]\w{0,63}$/;
const KEY_RULES = { names: NAME, earlierValue };
const STORED_LINE = /^(?:export\s+)?([A-Za-z_]\w{0,63})=([^\0]*)$/;
/** These choose what a program loads and runs, or where it leaves what it knows. */
const REFUSED = [
  /^(?:PATH|HOME|TMPDIR|ENV|IFS|CDPATH|GLOBIGNORE|PS4|SHELL|SHELLOPTS|BASH.*|ZDOTDIR|XDG_.*|_.*)$/,
  /^(?:LD_.*|GCONV_PATH|GLIBC_TUNABLES|LOCPATH|NLSPATH|MALLOC_.*|OPENSSL_.*|SSLKEYLOGFILE|CURL_HOME|WGETRC)$/,
  /^(?:NODE_.*|PYTHON.*|PERL.*|RUBY.*|GEM_.*|PHPRC|PHP_INI_.*|JAVA_.*|JDK_.*|CLASSPATH)$/,
  // Of acme.sh.
  /^(?:LE_.*|DEBUG|LOG_FILE|SYS_LOG|HTTP_HEADER|ACCOUNT_CONF_PATH|DOMAIN_CONF|CA_CONF|ACME_OPENSSL_BIN)$/,
];

export type DnsKeys =
  | { readonly stored: string; readonly problem?: undefined }
  | { readonly stored?: undefined; readonly problem: string };

/** Reads a person's file. If an earlier release would read it otherwise, the stored form has each value in quotes. */
export function readDnsKeys(text: string): DnsKeys {
  if (text.length > MAX_ACME_KEYS_BYTES) {
    return { problem: `it has more than ${MAX_ACME_KEYS_BYTES} bytes` };
  }
  const read = readKeyFile(text, KEY_RULES);
  if (read.keys === undefined) {
    return { problem: `line ${read.line} ${read.problem}` };
  }
  const lines = new Map<string, string>();
  for (const { line, name, value } of read.keys) {
    if (changesPrograms(name)) {
      return {
        problem: `line ${line} sets ${name}, which changes how programs run: give only the provider's keys`,
      };
    }
    if (lines.has(name)) {
      return { problem: `line ${line} sets a key a second time` };
    }
    const stored = `${name}='${value}'`;
    if (value.includes('\n') || storedKey(stored)?.value !== value) {
      return {
        problem: `line ${line} has a line break or a zero byte in its value: give such a key in base64`,
      };
    }
    lines.set(name, stored);
  }
  const asWritten = storedDnsKeys(text);
  const isReadAlike = read.keys.every(({ name, value }) => asWritten.get(name) === value);
  const stored = isReadAlike ? text : [...lines.values()].join('\n');
  return stored.length > MAX_ACME_KEYS_BYTES
    ? { problem: `it has more than ${MAX_ACME_KEYS_BYTES} bytes, with quotes around each value` }
    : { stored };
}

/** The warnings for a file that `readDnsKeys` takes. */
export function doubtsAboutDnsKeys(text: string): readonly string[] {
  const { keys = [] } = readKeyFile(text, KEY_RULES);
  return keys
    .filter(({ doubt }) => doubt !== undefined)
    .map(
      ({ line, name, doubt }) =>
        `line ${line} ${doubt}. ${name} is taken as it stands. To leave no doubt, write ${name}='value'`,
    );
}

/** The environment of the hook. Releases before 1.3.0 stored the file as it was, and its keys keep their meaning. */
export function storedDnsKeys(stored: string): ReadonlyMap<string, string> {
  const keys = stored.split('\n').flatMap((line) => storedKey(line.trim()) ?? []);
  return new Map(keys.filter(({ name }) => !changesPrograms(name)).map(({ name, value }) => [name, value]));
}

function storedKey(line: string): { readonly name: string; readonly value: string } | undefined {
  const [, name, given = ''] = STORED_LINE.exec(line) ?? [];
  return name === undefined ? undefined : { name, value: /^(["'])(.*)\1$/.exec(given)?.[2] ?? given };
}

function earlierValue(line: string): string | undefined {
  const value = storedKey(line)?.value;
  return value === '' || value === '=' ? undefined : value;
}

function changesPrograms(name: string): boolean {
  return REFUSED.some((names) => names.test(name));
}
