import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { endpointProblems, interfaceSysctls } from './endpoint_options.ts';

const on = (option: string, value: string) => ({
  target: 'back',
  driverOptions: { [`com.docker.network.endpoint.${option}`]: value },
});

it.each([
  [[on('ifname', 'all')], /invalid/],
  [[on('ifname', 'a'.repeat(16))], /invalid/],
  [[on('ifname', 'a'), on('ifname', 'a')], /the same/],
  [[on('sysctls', 'net.ipv4.conf.eth0.forwarding=1')], /IFNAME/],
])('refuses %j', (networks, problem) => {
  expect(endpointProblems(networks).join()).toMatch(problem);
});

it('a setting is refused, or it belongs to the one interface', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'ab_./'), maxLength: 5 }), (key) => {
      const network = on('sysctls', `net.ipv4.conf.ifname.${key}=1`);
      const isPlain = /^\w+$/.test(key);
      expect(endpointProblems([network])).toHaveLength(isPlain ? 0 : 1);
      expect(interfaceSysctls('a.1', network.driverOptions)).toEqual(
        isPlain ? { [`net/ipv4/conf/a.1/${key}`]: '1' } : {},
      );
    }),
    { seed: 1 },
  );
});
