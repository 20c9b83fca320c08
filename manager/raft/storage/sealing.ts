// Seals the records of one file with AES-256-GCM. Each file has its own key, derived (HKDF-SHA256) from the data
// key and the file's random salt. The record number is the nonce. No nonce is used twice, because a file is never
// written again after it was cut: the log continues in a new file.
import { createCipheriv, createDecipheriv, createSecretKey, hkdfSync, type KeyObject } from 'node:crypto';

export const SALT_BYTES = 32;
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
export const TAG_BYTES = 16;

export class Sealer {
  private readonly key: KeyObject;
  private readonly purpose: Buffer;

  /** @param purpose ties the records to their kind of file and its place, for example `wal 17` */
  constructor(dataKey: Uint8Array, salt: Uint8Array, purpose: string) {
    this.key = createSecretKey(
      new Uint8Array(hkdfSync('sha256', dataKey, salt, `skein raft 1 ${purpose}`, KEY_BYTES)),
    );
    this.purpose = Buffer.from(purpose);
  }

  /** Returns the cipher text and the tag of the record with this number. */
  seal(record: number, plain: Uint8Array): readonly [Buffer, Buffer] {
    const cipher = createCipheriv('aes-256-gcm', this.key, nonce(record)).setAAD(this.purpose);
    const text = cipher.update(plain);
    cipher.final();
    return [text, cipher.getAuthTag()];
  }

  /** Throws when the key, the number or the bytes differ from those at sealing. */
  open(record: number, sealed: Uint8Array): Buffer {
    const decipher = createDecipheriv('aes-256-gcm', this.key, nonce(record)).setAAD(this.purpose);
    const end = Math.max(0, sealed.length - TAG_BYTES);
    decipher.setAuthTag(sealed.subarray(end));
    const plain = decipher.update(sealed.subarray(0, end));
    decipher.final();
    return plain;
  }
}

function nonce(record: number): Buffer {
  const bytes = Buffer.alloc(NONCE_BYTES);
  bytes.writeUIntBE(record, NONCE_BYTES - 6, 6);
  return bytes;
}
