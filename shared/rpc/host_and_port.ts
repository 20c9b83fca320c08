// Splits the address of a manager for Node's sockets.

/** @param address `host:port`, or `[host]:port` for IPv6 */
export function hostAndPort(address: string): { readonly host: string; readonly port: number } {
  const colon = address.lastIndexOf(':');
  return { host: address.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(address.slice(colon + 1)) };
}
