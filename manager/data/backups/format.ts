// The file format of a backup: a plain head, then sealed records. Each record is bound to the head and to its
// place, and the last one is marked. So nothing can be changed, moved, removed or appended unnoticed.
//
//   "SKEINBAK" | u32 version | u8 kind of secret | u8 log2 N | u8 r | u8 p | 32 bytes salt
//   u32 length | cipher text and tag      record 0: JSON about the backup; then chunks; then an empty one
import { createCipheriv, createDecipheriv, hkdfSync, scrypt } from 'node:crypto';
import { ExactReader } from '../../../shared/async/exact_reader.ts';
import { parseUnlockKey } from '../../../shared/identity/unlock_key.ts';
import type { Random } from '../../../shared/random.ts';
import { backupDamaged, backupNeeds, backupNewer, backupSecretWrong, passphraseTooShort } from './errors.ts';
import { MIN_PASSPHRASE_CHARACTERS } from '../../../shared/model/volumes/backup.ts';

export const BACKUP_VERSION = 1;

const MAGIC = Buffer.from('SKEINBAK', 'latin1');
const SALT_BYTES = 32;
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const HEAD_BYTES = MAGIC.length + 4 + 4 + SALT_BYTES;
const LENGTH_BYTES = 4;
/** A chunk of the store has at most 64 KiB, so a length beyond this is wrong. */
const MAX_RECORD_BYTES = 1024 * 1024;
const KIND = { passphrase: 1, 'unlock-key': 2 } as const;
/** Parameters of scrypt (RFC 7914) for files: 32 MiB and about 0.1 s. */
const SCRYPT = { logN: 15, r: 8, p: 1 } as const;
/**
 * The highest accepted parameters: 256 MiB and a few seconds. Later versions may use more than now, and a hostile
 * file cannot use more than this.
 */
const SCRYPT_MAX = { logN: 18, r: 8, p: 4 } as const;
/** RFC 7914: N is less than 2^(128 r / 8). */
const SCRYPT_LOG_N_PER_R = 16;

export type BackupSecret =
  | { readonly kind: 'passphrase'; readonly text: string }
  | { readonly kind: 'unlock-key'; readonly text: string };

/** Data about the backup, which is sealed too. */
export interface BackupMeta {
  readonly clusterId: string;
  /** Raft index and term of the state. */
  readonly index: number;
  readonly term: number;
  /** Epoch ms. */
  readonly createdAt: number;
}

/**
 * Yields the bytes of the file as the reader asks for them.
 * @throws SkeinError `backup-passphrase-short`, `unlock-key-malformed`
 */
export async function* sealBackup(
  meta: BackupMeta,
  chunks: Iterable<Uint8Array>,
  secret: BackupSecret,
  random: Random,
): AsyncGenerator<Buffer, void, undefined> {
  if (secret.kind === 'passphrase' && secret.text.length < MIN_PASSPHRASE_CHARACTERS) {
    throw passphraseTooShort(MIN_PASSPHRASE_CHARACTERS);
  }
  const head = Buffer.alloc(HEAD_BYTES);
  MAGIC.copy(head);
  head.writeUInt32LE(BACKUP_VERSION, MAGIC.length);
  head.set([KIND[secret.kind], SCRYPT.logN, SCRYPT.r, SCRYPT.p], MAGIC.length + 4);
  head.set(random.bytes(SALT_BYTES), HEAD_BYTES - SALT_BYTES);
  const key = await keyFor(head, secret);
  yield head;
  let record = 0;
  const seal = (plain: Uint8Array, last: boolean): Buffer => {
    const cipher = createCipheriv('aes-256-gcm', key, nonce(record, last)).setAAD(head);
    record += 1;
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32LE(plain.length + TAG_BYTES);
    return Buffer.concat([length, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  };
  yield seal(Buffer.from(JSON.stringify(meta)), false);
  for (const chunk of chunks) {
    yield seal(chunk, false);
  }
  yield seal(Buffer.alloc(0), true);
}

export interface OpenedBackup {
  readonly meta: BackupMeta;
  /** Read this to the end. Only then it is certain that the backup is complete. */
  readonly chunks: AsyncGenerator<Uint8Array, void, undefined>;
}

/** @throws SkeinError of `errors.ts`; `chunks` throws `backup-damaged` where the file was changed or cut */
export async function openBackup(
  source: AsyncIterable<Uint8Array>,
  secret: BackupSecret,
): Promise<OpenedBackup> {
  const reader = new ExactReader(source, () => backupDamaged('it is cut off'));
  const head = await reader.take(HEAD_BYTES);
  checkHead(head, secret);
  const key = await keyFor(head, secret);
  const records = new Records(reader, head, key);
  const first = await records.next();
  if (first === undefined || first.last) {
    throw backupSecretWrong(secret.kind === 'passphrase' ? 'passphrase' : 'unlock key');
  }
  return { meta: parseMeta(first.plain), chunks: chunksOf(records, reader) };
}

async function* chunksOf(records: Records, reader: ExactReader): AsyncGenerator<Uint8Array, void, undefined> {
  for (;;) {
    const record = await records.next();
    if (record === undefined) {
      throw backupDamaged(`it was changed at byte ${records.at}`);
    }
    if (!record.last) {
      yield record.plain;
      continue;
    }
    if (!(await reader.ended())) {
      throw backupDamaged('it goes on after its end');
    }
    return;
  }
}

/** Opens the records one after the other. */
class Records {
  /** The offset of the current record in the file. */
  at = HEAD_BYTES;
  private readonly reader: ExactReader;
  private readonly head: Buffer;
  private readonly key: Uint8Array;
  private record = 0;
  private following = HEAD_BYTES;

  constructor(reader: ExactReader, head: Buffer, key: Uint8Array) {
    this.reader = reader;
    this.head = head;
    this.key = key;
  }

  /** Returns undefined when the record cannot be opened. */
  async next(): Promise<{ readonly plain: Buffer; readonly last: boolean } | undefined> {
    this.at = this.following;
    const length = (await this.reader.take(LENGTH_BYTES)).readUInt32LE(0);
    if (length < TAG_BYTES || length > MAX_RECORD_BYTES) {
      throw backupDamaged(`the length at byte ${this.at} is wrong`);
    }
    const sealed = await this.reader.take(length);
    this.following = this.at + LENGTH_BYTES + length;
    for (const last of [false, true]) {
      const plain = this.open(sealed, last);
      if (plain !== undefined) {
        this.record += 1;
        return { plain, last };
      }
    }
    return undefined;
  }

  private open(sealed: Buffer, last: boolean): Buffer | undefined {
    const end = sealed.length - TAG_BYTES;
    const decipher = createDecipheriv('aes-256-gcm', this.key, nonce(this.record, last)).setAAD(this.head);
    decipher.setAuthTag(sealed.subarray(end));
    try {
      return Buffer.concat([decipher.update(sealed.subarray(0, end)), decipher.final()]);
    } catch {
      // final() throws only when tag and bytes do not match.
      return undefined;
    }
  }
}

function checkHead(head: Buffer, secret: BackupSecret): void {
  if (!MAGIC.equals(head.subarray(0, MAGIC.length))) {
    throw backupDamaged('its first bytes are not those of a backup');
  }
  const version = head.readUInt32LE(MAGIC.length);
  if (version > BACKUP_VERSION) {
    throw backupNewer(version, BACKUP_VERSION);
  }
  const [kind = 0, logN = 0, r = 0, p = 0] = head.subarray(MAGIC.length + 4);
  const bounded =
    logN >= 1 &&
    logN <= SCRYPT_MAX.logN &&
    logN < SCRYPT_LOG_N_PER_R * r &&
    r >= 1 &&
    r <= SCRYPT_MAX.r &&
    p >= 1 &&
    p <= SCRYPT_MAX.p;
  if (version < 1 || !bounded || (kind !== KIND.passphrase && kind !== KIND['unlock-key'])) {
    throw backupDamaged('its head is invalid');
  }
  if (kind !== KIND[secret.kind]) {
    throw backupNeeds(kind === KIND.passphrase ? 'passphrase' : 'unlock key');
  }
}

function keyFor(head: Buffer, secret: BackupSecret): Promise<Uint8Array> {
  const salt = head.subarray(HEAD_BYTES - SALT_BYTES);
  if (secret.kind === 'unlock-key') {
    const key = hkdfSync('sha256', parseUnlockKey(secret.text), salt, 'skein backup 1', KEY_BYTES);
    return Promise.resolve(new Uint8Array(key));
  }
  const [logN = 0, r = 0, p = 0] = head.subarray(MAGIC.length + 5);
  const N = 2 ** logN;
  return new Promise((resolve, reject) => {
    // maxmem: what scrypt needs by definition, plus some memory for the library.
    const options = { N, r, p, maxmem: 128 * N * r * p + 64 * 1024 * 1024 };
    scrypt(secret.text.normalize('NFC'), salt, KEY_BYTES, options, (error, key) => {
      if (error === null) {
        resolve(key);
      } else {
        reject(error);
      }
    });
  });
}

function nonce(record: number, last: boolean): Buffer {
  const bytes = Buffer.alloc(NONCE_BYTES);
  bytes.writeUInt8(last ? 1 : 0, 0);
  bytes.writeUIntBE(record, NONCE_BYTES - 6, 6);
  return bytes;
}

function parseMeta(plain: Buffer): BackupMeta {
  let value: unknown;
  try {
    value = JSON.parse(plain.toString());
  } catch {
    throw backupDamaged('its first record is not JSON');
  }
  const field = (name: string): unknown =>
    typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
  const clusterId = field('clusterId');
  const [index, term, createdAt] = ['index', 'term', 'createdAt'].map((name) => Number(field(name)));
  if (
    typeof clusterId !== 'string' ||
    !Number.isSafeInteger(index) ||
    !Number.isSafeInteger(term) ||
    !Number.isFinite(createdAt)
  ) {
    throw backupDamaged('its first record lacks a field');
  }
  return { clusterId, index: index ?? 0, term: term ?? 0, createdAt: createdAt ?? 0 };
}
