// Codec of what entry nodes get from the leader.
import { memo } from '../../memo.ts';
import type { EntryItem } from '../../model/networks/entry.ts';
import { nonEmpty, required } from '../fields.ts';
import { messages } from '../messages.ts';

const codec = messages.message('EntryItem');

/** Encodes an item once, although many nodes get it. */
export const entryItemToBytes = memo((item: EntryItem) =>
  codec.encode({
    id: item.id,
    service: item.kind === 'service' ? item : undefined,
    certificate: item.kind === 'certificate' ? item : undefined,
    account: item.kind === 'account' ? item : undefined,
  }),
);

export function entryItemFromBytes(bytes: Uint8Array): EntryItem {
  const wire = codec.decode(bytes);
  const id = nonEmpty(wire.id, 'EntryItem.id');
  if (wire.certificate) {
    return { kind: 'certificate', id, host: wire.certificate.host, pem: wire.certificate.pem };
  }
  if (wire.account) {
    return { kind: 'account', id, thumbprint: wire.account.thumbprint };
  }
  const { name, groups, networkIds, leaving } = required(wire.service, 'EntryItem.variant');
  return {
    kind: 'service',
    id,
    name,
    groups: groups.map((group) => ({
      names: group.names.map(({ host, path }) => ({ host, path })),
      port: group.port,
      replicas: group.replicas.map(({ taskId, address, port }) => ({ taskId, address, port })),
    })),
    networkIds,
    leaving: leaving.map(({ taskId, waitMs }) => ({ taskId, waitMs })),
  };
}
