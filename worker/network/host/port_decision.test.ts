// Who gets a port of the host that several want, and what the others are told.
import { describe, expect, it } from 'vitest';
import type { HostPort } from '../table/nft_host.ts';
import { decidePorts } from './port_decision.ts';

const mesh = (published: number): HostPort => ({
  protocol: 'tcp',
  published,
  to: '198.18.0.1',
  to6: 'fd00::1',
  isMesh: true,
});
const own = (published: number, protocol: 'tcp' | 'udp' = 'tcp'): HostPort => ({
  protocol,
  published,
  to: '198.18.0.3',
});
const cluster = new Set(['2377/tcp']);

describe('a port of the host', () => {
  it('leads to its only user', () => {
    const ports = [mesh(8080), own(8081), own(8080, 'udp')];
    expect(decidePorts(ports, cluster)).toEqual({ leading: ports, problems: [] });
  });

  it.each([
    ['first', [own(8080), mesh(8080)]],
    ['last', [mesh(8080), own(8080)]],
  ])('stays with the container that has it when a service publishes it too (listed %s)', (_, ports) => {
    expect(decidePorts(ports, cluster)).toEqual({
      leading: [own(8080)],
      problems: [
        "port 8080/tcp of this host is a container's here, and does not lead to the service that publishes it on every node: publish another, or end the container",
      ],
    });
  });

  it('belongs to the cluster before all others', () => {
    const { leading, problems } = decidePorts([mesh(2377), own(2377)], cluster);
    expect(leading).toEqual([]);
    expect(problems).toHaveLength(2);
  });
});
