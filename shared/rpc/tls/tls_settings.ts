// What both ends of a connection between nodes ask of TLS.
import type { SecureContextOptions } from 'node:tls';

export const TLS_SETTINGS: Readonly<SecureContextOptions> = {
  minVersion: 'TLSv1.2',
  // With OpenSSL's own long list of groups, a handshake takes more than twice the processor time.
  ecdhCurve: 'X25519:P-256',
  // skein checks each chain itself. With the cluster's root, OpenSSL would check it too, and send the root along.
  // Without any list, Node.js would read its public roots first, which takes 35 ms.
  ca: [],
};
