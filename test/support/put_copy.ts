// For tests: writes a record as it is given, past the rules of `changeHome`. So a test can begin in any state.
import { recordIdOf } from '../../manager/data/homes/change_home.ts';
import type { WriteTransaction } from '../../manager/store/api.ts';
import type { Copy } from '../../shared/model/volumes/volume.ts';
import { LOCAL_DRIVER } from '../../shared/model/volumes/volume_options.ts';

export function putCopy(tx: WriteTransaction, name: string, copy: Copy): void {
  const id = recordIdOf(name, copy.nodeId);
  const stored = tx.get('volume', id);
  if (stored === undefined) {
    const meta = { version: 0, createdAt: tx.now, updatedAt: tx.now };
    tx.create('volume', { id, meta, spec: { name, labels: {}, driver: LOCAL_DRIVER }, copy });
  } else {
    tx.update('volume', { ...stored, copy });
  }
}
