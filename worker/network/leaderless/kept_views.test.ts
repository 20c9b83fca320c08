import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { serviceOf, viewOf } from '../test/views.ts';
import { KeptViews } from './kept_views.ts';
import { recallIdentity } from './recall.ts';
import { decodeFile, encodeView } from './view_files.ts';

const WEB = serviceOf('web', '10.5.0.2', [{ id: 't1', host: 1, address: '10.5.0.11' }]);
const viewAt = (version: number, networkId = 'net') =>
  viewOf([], networkId, '10.5.0.0/24', [WEB], { version });

describe('the kept views', () => {
  let root: string;
  let clock: VirtualClock;
  let kept: KeptViews;
  const warn = vi.fn();
  const log = { ...silentLogger, warn };
  const open = () => new KeptViews({ clock, log }, { directory: join(root, 'views') });
  const files = () => (existsSync(kept.directory) ? readdirSync(kept.directory).sort() : []);
  const read = (file: string) => decodeFile<NetworkView>(readFileSync(join(kept.directory, file), 'utf8'));

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'skein-views-'));
    clock = new VirtualClock();
    kept = open();
    warn.mockClear();
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  it('writes a burst of views once, a while later, and only for the owner', async () => {
    for (let version = 1; version <= 9; version += 1) {
      kept.setView(viewAt(version));
      await clock.advance(100);
    }
    expect(files()).toEqual([]);
    await clock.advance(200);
    expect(read('net.current')).toEqual(viewAt(9));
    expect(statSync(join(kept.directory, 'net.current')).mode & 0o777).toBe(0o600);
    expect(clock.timers).toBe(0);
  });

  it('marks a file as outdated at once, also that of the last daemon', () => {
    kept.setView(viewAt(1));
    kept.stop();
    expect(files()).toEqual(['net.current']);
    open().setView(viewAt(2));
    expect(files()).toEqual(['net.outdated']);
    expect(read('net.outdated')).toEqual(viewAt(1));
  });

  it('writes no key', () => {
    kept.setView({
      ...viewAt(1),
      encryption: { keys: [{ epoch: 4, secret: Buffer.alloc(32, 7) }], sending: 4 },
    });
    kept.stop();
    expect(read('net.current')).toEqual({ ...viewAt(1), encryption: { keys: [], sending: 4 } });
  });

  it('forgets networks that the node has left, and all when it leaves the swarm', async () => {
    const identity = { nodeId: 'h1', overlayIndex: 1, vtepAddress: '192.0.2.1', dataPathPort: 4789 };
    kept.setIdentity(identity);
    for (const networkId of ['a', 'b', 'c']) {
      kept.setView(viewAt(1, networkId));
    }
    kept.stop();
    kept = open();
    kept.removeView('a');
    kept.retain(new Set(['a', 'c']));
    expect(files()).toEqual(['c.current', 'identity']);
    expect(recallIdentity(log, kept.directory)).toEqual(identity);
    kept.setView(viewAt(2, 'c'));
    kept.destroy();
    await clock.advance(60_000);
    expect(existsSync(kept.directory)).toBe(false);
  });

  it('logs a failed write and tries again', async () => {
    const obstacle = join(kept.directory, 'unfinished');
    mkdirSync(obstacle, { recursive: true });
    kept.setView(viewAt(1));
    await clock.advance(5_000);
    expect(warn).toHaveBeenCalledOnce();
    rmSync(obstacle, { recursive: true });
    await clock.advance(10_000);
    expect(files()).toEqual(['net.current']);
  });
});

describe('the file of a view', () => {
  const text = encodeView(viewAt(1));

  it('keeps any name', async () => {
    const property = fc.property(
      fc.string({ unit: fc.constantFrom('a', '\n', '"', 'é', '\ud800') }),
      (name) => {
        const view = { ...viewAt(1), name };
        expect(decodeFile(Buffer.from(encodeView(view)).toString())).toEqual(view);
      },
    );
    await fc.assert(property, { seed: 74 });
  });

  it('is refused if a part is missing or changed', async () => {
    const property = fc.property(
      fc.nat(text.length - 1),
      fc.nat(text.length),
      fc.string(),
      (at, lost, put) => {
        const damaged = text.slice(0, at) + put + text.slice(at + lost);
        fc.pre(damaged !== text);
        expect(() => decodeFile(damaged)).toThrow(/checksum is wrong|format is unknown/);
      },
    );
    await fc.assert(property, { seed: 74 });
  });

  it('is refused in another format', () => {
    expect(() => decodeFile(text.replace('views 1', 'views 2'))).toThrow('its format is unknown');
  });
});
