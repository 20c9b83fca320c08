// One transaction: a view that includes its own writes, with a check of versions. The store commits its changes or
// drops them.
import { assert } from '../../../shared/errors.ts';
import type { Id, Meta } from '../../../shared/model/meta.ts';
import type { TableName, Tables, WriteTransaction } from '../api.ts';
import { noSuchObject, objectExists, outOfSequence } from '../errors.ts';
import { withMeta } from '../tables/freeze.ts';
import { Overlay } from '../tables/overlay.ts';
import type { Source } from '../tables/source.ts';
import { View } from '../tables/view.ts';

export class Transaction extends View implements WriteTransaction {
  readonly now: number;
  readonly timeOfDay: number;
  readonly overlay: Overlay;
  readonly lines: { readonly fields: object; readonly message: string }[] = [];
  private open = true;

  /** @param parent the state it runs on, which must not change while the transaction is open */
  constructor(parent: Source, now: number, timeOfDay: number) {
    const overlay = new Overlay(parent);
    super(overlay);
    this.overlay = overlay;
    this.now = now;
    this.timeOfDay = timeOfDay;
  }

  create<T extends TableName>(table: T, object: Tables[T]): void {
    this.assertOpen();
    if (this.get(table, object.id) !== undefined) {
      throw objectExists(table, object.id);
    }
    this.put(table, object, { version: 0, createdAt: this.now, updatedAt: this.now });
  }

  /**
   * Within the transaction an object keeps its version, so it can be written again. Other transactions see a new
   * version.
   */
  update<T extends TableName>(table: T, object: Tables[T]): void {
    this.assertOpen();
    const stored = this.get(table, object.id);
    if (stored === undefined) {
      throw noSuchObject(table, object.id);
    }
    if (stored.meta.version !== object.meta.version) {
      throw outOfSequence(table, object.id);
    }
    this.put(table, object, {
      version: stored.meta.version,
      createdAt: stored.meta.createdAt,
      updatedAt: this.now,
    });
  }

  remove(table: TableName, id: Id): void {
    this.assertOpen();
    if (this.get(table, id) === undefined) {
      throw noSuchObject(table, id);
    }
    this.overlay.put(table, id, undefined);
  }

  log(fields: object, message: string): void {
    this.lines.push({ fields, message });
  }

  /** Nobody would commit later writes, so they fail from now on. */
  close(): void {
    this.open = false;
  }

  private put<T extends TableName>(table: T, object: Tables[T], meta: Meta): void {
    this.overlay.put(table, object.id, withMeta(object, meta));
  }

  private assertOpen(): void {
    assert(this.open, 'a transaction was written to after its function had returned');
  }
}
