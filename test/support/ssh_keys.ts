// Public keys of ssh for tests. Nobody has their private halves.

/** The bytes of a key: each field follows its length. */
export function keyLine(type: string, ...fields: readonly (string | Buffer)[]): string {
  const parts = [type, ...fields].flatMap((field) => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(Buffer.byteLength(field));
    return [length, Buffer.from(field)];
  });
  return `${type} ${Buffer.concat(parts).toString('base64')}`;
}

export function publicKey(number: number): string {
  const point = Buffer.alloc(32);
  point.writeUInt32BE(number);
  return keyLine('ssh-ed25519', point);
}

export const PRIVATE_KEY = ['BEGIN', 'END']
  .map((word) => `-----${word} OPENSSH PRIVATE KEY-----`)
  .join('\nsesame\n');
