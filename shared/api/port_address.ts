// The addresses that a service's port is published on. They end the port's name, as in `admin@127.0.0.1,::1`, because
// the docker command drops fields that it does not know.

/** Asks for all addresses, for a port that has had some. */
export const ALL_ADDRESSES = '0.0.0.0';

/** Other text after an `@` is a part of the name. */
const SUFFIX = /@((?:\d+\.|[\da-f]*:|\[)[^@]*)$/i;

/** Undefined for a port on all addresses. */
export function addressesOf(name = ''): readonly string[] | undefined {
  return SUFFIX.exec(name)?.[1]?.split(',');
}

export function withAddresses(name: string, addresses: readonly string[]): string {
  return name.replace(SUFFIX, '') + (addresses.length === 0 ? '' : `@${addresses.join(',')}`);
}

export function isBound({ name }: { readonly name: string }): boolean {
  return SUFFIX.test(name);
}
