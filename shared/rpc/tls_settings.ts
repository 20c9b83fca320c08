// What both ends of a connection between nodes ask of TLS.

export const TLS_SETTINGS = {
  minVersion: 'TLSv1.2',
  // With OpenSSL's own long list of groups, a handshake takes more than twice the processor time.
  ecdhCurve: 'X25519:P-256',
} as const;
