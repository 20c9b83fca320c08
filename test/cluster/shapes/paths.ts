// Links of other sizes, and paths that drop packets.
import { expect } from 'vitest';
import { lab, logOf } from '../support/lab.ts';
import { ask, doctor, expectMainJob, expectNoAlarm, type Shape, skein } from './shape.ts';

/** Of a replica's interface. */
async function expectMtu(mtu: number): Promise<void> {
  const read = async () => skein('h1', `exec ${await skein('h1', 'ps -q')} cat /sys/class/net/eth0/mtu`);
  await expect.poll(read, { timeout: 60_000, interval: 500 }).toBe(String(mtu));
}

export const PATH_SHAPES: readonly Shape[] = [
  ...[1280, 1450, 9000].map(
    (mtu): Shape => ({
      name: `MTU ${mtu}`,
      isLong: true,
      shapes: [`h1 mtu ${mtu}`, `h2 mtu ${mtu}`],
      after: async () => {
        await expectMtu(mtu - 50);
        expect(await skein('h1', 'run --rm web:1 cat /sys/class/net/eth0/mtu')).toBe(
          String(Math.min(mtu, 1500)),
        );
      },
    }),
  ),
  { name: 'MTU 9000 and 1280', shapes: ['h1 mtu 9000', 'h2 mtu 1280'], after: () => expectMtu(1230) },
  { name: 'MTU 1500 and 1450', isLong: true, shapes: ['h2 mtu 1450'], after: () => expectMtu(1400) },
  {
    name: 'an MTU that falls to 1280',
    isLong: true,
    shapes: [],
    after: async () => {
      await lab.shape('h1', 'mtu', '1280');
      await expectNoAlarm();
      await expectMtu(1230);
      await expectMainJob();
    },
  },
  {
    name: 'MTU 9000 over a path of 1500, which then widens',
    isLong: true,
    shapes: ['h1 mtu 9000', 'h2 mtu 9000', 'h2 narrow 1500'],
    after: async () => {
      expect(await doctor()).toMatch(/note: ports on h1.* an MTU of 1500/);
      await expectMtu(1450);
      expect(await skein('h1', 'network check')).toBe('no difference');
      await lab.shape('h2', 'narrow', '9000');
      await expectMtu(8950);
    },
  },
  {
    name: 'a closed tunnel port',
    isLong: true,
    shapes: ['h2 closed-udp 4789'],
    broken: /4789\/udp does not answer/,
    after: async () => {
      const patient = { timeout: 90_000, interval: 1_000 };
      await expect
        .poll(() => ask('h1', '/skein/figures'), patient)
        .toMatch(/NetworkProblem":"no answer .* open 4789/);
      await expect.poll(() => ask('h1', '/metrics'), patient).toContain('skein_network_problems 1');
      expect((await logOf('h1')).join()).toContain('a tunnel does not work');
      await lab.exec('h2', ['nft', 'delete table inet skein_lab_closed']);
      await expect.poll(() => ask('h1', '/metrics'), patient).toContain('skein_network_problems 0');
    },
  },
];
