// Counts connections in a real namespace. Root only.
import { createSocket } from 'node:dgram';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { createNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { sh } from '../test/fabric.ts';
import { Crowding } from './crowding.ts';

it.runIf(process.getuid?.() === 0)(
  'a namespace is crowded above one share, until it falls below half of it',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    const path = join(directory, 'a');
    const clock = new VirtualClock();
    const told: boolean[] = [];
    const crowding = new Crowding(
      { clock, log: silentLogger, onChange: () => told.push(crowding.isCrowded) },
      { path, share: 20 },
    );
    createNamespace(path);
    const socket = createSocket('udp4');
    const send = async (from: number, to: number): Promise<void> => {
      for (let port = from; port < to; port += 1) {
        await new Promise((sent) => socket.send('x', port, '127.0.0.1', sent));
      }
    };
    try {
      sh(
        path,
        "ip link set lo up && nft 'table ip t { chain c { type filter hook output priority 0; ct state new; }; }'",
      );
      await new Promise<void>((bound) =>
        socket.bind({ fd: openSocket(path, 'udp', '0.0.0.0', 0) }, () => bound()),
      );
      crowding.start();
      await send(1_000, 1_015);
      await clock.advance(1_000);
      expect(told).toEqual([]);
      await send(1_015, 1_030);
      await clock.advance(1_000);
      expect(told).toEqual([true]);
      await clock.advance(3_000);
      expect(told).toEqual([true]);
      crowding.stop();
      await clock.advance(3_000);
    } finally {
      socket.close();
      removeNamespace(path);
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
