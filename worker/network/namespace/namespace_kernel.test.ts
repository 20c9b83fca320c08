// Which events in a network's namespace count as changes by others. The coming and going of our own tasks' links does
// not, though the kernel announces it late. Root only.
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { atOnce } from '../../../shared/async/slices.ts';
import { createNamespace, openNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { addVeth } from '../../kernel/netlink/rtnetlink.ts';
import { writeSysctls } from '../../kernel/sysctl.ts';
import type { LinkObject } from '../desired/kernel_state.ts';
import { NamespaceKernel } from './namespace_kernel.ts';

const root = process.getuid?.() === 0;
/** The kernel announces links late. */
const POLL = { interval: 10 };

describe.runIf(root)('a namespace and its links', () => {
  const directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
  const path = join(directory, 'network');
  const task = join(directory, 'task');
  const link: LinkObject = {
    type: 'link',
    name: 't-one',
    kind: 'task',
    mac: '02:00:00:00:00:01',
    mtu: 1450,
  };
  let kernel: NamespaceKernel;

  beforeAll(() => {
    createNamespace(path);
    createNamespace(task);
    // As on every network without IPv6: else the kernel gives addresses.
    writeSysctls(path, { 'net/ipv6/conf/default/disable_ipv6': '1' });
    kernel = new NamespaceKernel(path);
    atOnce(kernel.read());
  });

  afterAll(() => {
    kernel.close();
    removeNamespace(path);
    removeNamespace(task);
    rmSync(directory, { recursive: true, force: true });
  });

  function ip(namespace: string, ...args: readonly string[]): string {
    return execFileSync('nsenter', [`--net=${namespace}`, 'ip', ...args], { encoding: 'utf8' });
  }

  it('does not count the carrier of a new link as a change', async () => {
    kernel.apply([{ action: 'put', object: link }], ({ name, mac, mtu }) => {
      const namespaceFd = openNamespace(task);
      const far = { name: 'eth0', index: 0, mac: '02:00:00:00:00:02', mtu, up: false, namespaceFd };
      kernel.socket.execute([addVeth({ name, mac, mtu, index: kernel.claimIndex(name), up: true }, far)]);
      closeSync(namespaceFd);
      return true;
    });
    expect(kernel.wasTouched()).toBe(false);
    ip(task, 'link', 'set', 'eth0', 'up');
    await expect.poll(() => ip(path, 'link', 'show', 't-one'), POLL).toContain('state UP');
    expect(kernel.wasTouched()).toBe(false);
  });

  it('counts another MTU, or a link that is set down, as a change', () => {
    ip(path, 'link', 'set', 't-one', 'mtu', '1400');
    expect(kernel.wasTouched()).toBe(true);
    ip(path, 'link', 'set', 't-one', 'mtu', '1450');
    atOnce(kernel.read());
    expect(kernel.wasTouched()).toBe(false);
    ip(path, 'link', 'set', 't-one', 'down');
    expect(kernel.wasTouched()).toBe(true);
    atOnce(kernel.read());
  });

  it("does not count the expected end of a task's link as a change", async () => {
    kernel.expectEnd('t-one');
    ip(task, 'link', 'delete', 'eth0');
    await expect.poll(() => ip(path, 'link', 'show'), POLL).not.toContain('t-one');
    expect(kernel.wasTouched()).toBe(false);
  });

  it('reports a link that its container deletes meanwhile, and makes the others', () => {
    const make = ({ name, mac, mtu }: LinkObject): boolean => {
      const far = { name: `far-${name}`, index: 0, mac: '02:00:00:00:00:02', mtu, up: true };
      kernel.socket.execute([addVeth({ name, mac, mtu, index: kernel.claimIndex(name), up: true }, far)]);
      if (name === 't-good') {
        ip(path, 'link', 'delete', 't-bad');
      }
      return true;
    };
    const changes = ['t-bad', 't-good'].flatMap((name) => [
      { action: 'put' as const, object: { ...link, name } },
      {
        action: 'put' as const,
        object: { type: 'neighbour' as const, link: name, address: '10.9.0.2', mac: '02:00:00:00:00:03' },
      },
    ]);
    expect(kernel.apply(changes, make)).toEqual(changes.slice(2));
    expect(ip(path, 'neighbour', 'show')).toContain('10.9.0.2 dev t-good');
    expect(kernel.wasTouched()).toBe(true);
    ip(path, 'link', 'delete', 't-good');
    atOnce(kernel.read());
  });

  it('counts an added or removed link as a change', () => {
    ip(path, 'link', 'add', 'odd', 'type', 'veth');
    expect(kernel.wasTouched()).toBe(true);
    atOnce(kernel.read());
    ip(path, 'link', 'delete', 'odd');
    expect(kernel.wasTouched()).toBe(true);
  });
});
