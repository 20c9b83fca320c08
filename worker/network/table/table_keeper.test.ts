// What the keeper makes of changes by others, in its table and beside it. Root only.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { createNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { applyNft, listNft } from '../../kernel/netlink/nft.ts';
import type { NftTable } from './nft_table.ts';
import { TableKeeper } from './table_keeper.ts';

const root = process.getuid?.() === 0;
const TABLE: NftTable = {
  name: 'skein',
  sets: new Map([['ports', { kind: 'set', type: 'inet_service', elements: new Map([['80', '']]) }]]),
  chains: new Map(),
};

describe.runIf(root)('a table beside those of others', () => {
  let directory: string;
  let namespace: string;
  let keeper: TableKeeper;

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    namespace = join(directory, 'host');
    createNamespace(namespace);
    // This clock never reaches the time to take a listing.
    keeper = new TableKeeper(
      { clock: new VirtualClock(), log: silentLogger },
      { namespace, exclusive: false, recordPath: join(directory, 'record') },
    );
    await keeper.apply(TABLE);
  });

  afterEach(() => {
    keeper.forget();
    removeNamespace(namespace);
    rmSync(directory, { recursive: true, force: true });
  });

  const write = (commands: string) => applyNft(systemClock, namespace, `${commands}\n`);

  it('does not count as changed when others write right after our own change', async () => {
    await write('add table inet other');
    expect(await keeper.verify()).toBe(true);
  });

  it('is replaced all the same, because nobody knows what they wrote', async () => {
    await write('add element inet skein ports { 81 }');
    await keeper.verify();
    await keeper.apply(TABLE);
    expect(await listNft(systemClock, namespace, 'skein')).not.toContain('81');
  });

  it('counts as changed if it is, once there is a listing to compare with', async () => {
    expect(await keeper.verify()).toBe(true);
    await write('add table inet other');
    expect(await keeper.verify()).toBe(true);
    await write('add element inet skein ports { 81 }');
    expect(await keeper.verify()).toBe(false);
  });
});
