// The ACME flags that come with keys: the DNS hook and the external account. Keys are read from a file or standard input,
// and travel beside the spec, never in it.
import { createReadStream } from 'node:fs';
import { MAX_ACME_KEYS_BYTES } from '../../shared/api/acme_keys.ts';
import { ACME_LABELS } from '../../shared/api/https_labels.ts';
import { readBytes } from '../client/client.ts';
import { CliError, UsageError } from '../errors.ts';
import { text, type Values } from '../flags/flag.ts';
import { textOf } from '../opts/text_file.ts';

export const ACME_KEY_FLAGS = {
  'acme-dns': text(
    'Prove domains by DNS, with this hook of acme.sh or this program ("": by HTTP only)',
    undefined,
    'name|path',
  ),
  'acme-dns-keys-file': text('Lines of KEY=VALUE for the DNS hook ("-": standard input)', undefined, 'file'),
  'acme-dns-resolver': text(
    "Find the name servers of zones through this resolver (default: the leader's)",
    undefined,
    'ip[:port]',
  ),
  'acme-eab-key-file': text('HMAC key of the external account ("-": standard input)', undefined, 'file'),
  'acme-eab-kid': text('Key id of the external account that the CA demands'),
};

export type AcmeKeyFlags = Partial<Values<typeof ACME_KEY_FLAGS>>;

/** Empty removes a label, and undefined keeps it. */
export function keyedLabels(
  flags: AcmeKeyFlags,
  isOff: boolean,
): Readonly<Record<string, string | undefined>> {
  const hook = isOff ? '' : flags['acme-dns']?.trim();
  const resolver = flags['acme-dns-resolver']?.trim();
  return {
    [ACME_LABELS.dns]: hook,
    [ACME_LABELS.resolver]: hook === '' ? (resolver ?? '') : resolver,
    [ACME_LABELS.bindingId]: isOff ? '' : flags['acme-eab-kid']?.trim(),
  };
}

/** The part of the request with the keys. The managers check them. @throws CliError */
export async function readAcmeKeys(
  flags: AcmeKeyFlags,
  stdin: AsyncIterable<unknown>,
): Promise<{ readonly AcmeKeys?: { readonly DNS: string | undefined; readonly EAB: string | undefined } }> {
  if (flags['acme-dns-keys-file'] === '-' && flags['acme-eab-key-file'] === '-') {
    throw new UsageError('only one option can read standard input: give a file to the other');
  }
  const read = async (flag: 'acme-dns-keys-file' | 'acme-eab-key-file') => {
    const path = flags[flag];
    return path && readKeyFile(`--${flag}`, path === '-' ? stdin : createReadStream(path));
  };
  const DNS = await read('acme-dns-keys-file');
  const EAB = (await read('acme-eab-key-file'))?.trim();
  return DNS === undefined && EAB === undefined ? {} : { AcmeKeys: { DNS, EAB } };
}

/** No error repeats the path, because that may be the key. */
async function readKeyFile(flag: string, source: AsyncIterable<unknown>): Promise<string> {
  const bytes = await readBytes(source, MAX_ACME_KEYS_BYTES).catch(() => {
    throw new CliError(
      `${flag} names no readable file of at most ${MAX_ACME_KEYS_BYTES} bytes. A key is never an argument: put it into a file`,
    );
  });
  const content = textOf(bytes, `the file of ${flag}`);
  if (content.trim() === '') {
    throw new CliError(`the file of ${flag} is empty. To remove the keys, give ${flag} ""`);
  }
  return content;
}
