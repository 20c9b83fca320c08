// skeind writes this warning, and `swarm join` looks for it.

/** Begins the warning of `info` about a node's network. */
export const NETWORK_WARNING = 'WARNING: network: ';
