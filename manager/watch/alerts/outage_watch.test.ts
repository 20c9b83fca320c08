// A manager without a leader, with a virtual clock and channels in memory.
import { expect, it, onTestFinished } from 'vitest';
import { certificateRefused } from '../../../shared/identity/errors.ts';
import { silentLogger } from '../../../shared/log.ts';
import type { Outage } from '../../../shared/protocol/alerts.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import type { RaftStatus } from '../../raft/api.ts';
import { channelFailed } from './errors.ts';
import { OutageWatch } from './outage_watch.ts';
import { putChannel } from './records.ts';

const SILENCE = new Error('no other manager answers');
const REMOVAL = certificateRefused('certificate-revoked', 'this node was removed');
const OTHER_ROOT = certificateRefused('certificate-untrusted', 'another root');

it.each([
  { reached: [], answers: [SILENCE, SILENCE], ends: [] },
  { reached: ['phone'], answers: [SILENCE, SILENCE], ends: [['phone']] },
  { reached: ['phone'], answers: [REMOVAL, SILENCE], ends: [] },
  { reached: ['phone'], answers: [OTHER_ROOT, SILENCE], ends: [['phone']] },
  { reached: ['phone'], answers: [OTHER_ROOT, OTHER_ROOT], ends: [] },
])('a manager that reaches $reached and hears $answers reports the ends $ends', async (row) => {
  const { reached, answers, ends } = row;
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    for (const name of ['mail', 'phone']) {
      const spec = { name, type: 'webhook', address: 'https://a.test', rootPem: '' } as const;
      putChannel(tx, { ...spec, delivered: 0, error: '', failingSince: 0 });
    }
  });
  const members = [1, 2, 3].map((raftId) => ({
    raftId,
    nodeId: `m${raftId}`,
    address: `h${raftId}:2377`,
    learner: false,
  }));
  const alone = { raftId: 1, leaderId: 0, members } as Partial<RaftStatus> as RaftStatus;
  const listeners: ((status: RaftStatus) => void)[] = [];
  const reported: Outage[] = [];
  const watch = new OutageWatch({
    clock,
    store,
    log: silentLogger,
    raft: {
      status: () => alone,
      onStatus: (listener) => {
        listeners.push(listener);
        return () => undefined;
      },
    },
    send: async ({ name }) => {
      if (!reached.some((one) => one === name)) {
        throw channelFailed('there is no route to the host');
      }
    },
    probe: (_address, nodeId) => Promise.reject(answers[nodeId === 'm2' ? 0 : 1]),
    leader: { endOutage: async (outage) => void reported.push(outage) },
    memory: { read: async () => undefined, write: async () => undefined },
  });
  await watch.start();
  onTestFinished(() => watch.stop());
  await clock.advance(120_000);
  for (const listener of listeners) {
    listener({ ...alone, leaderId: 2 });
  }
  await clock.advance(120_000);
  expect(reported.map(({ told }) => told)).toEqual(ends);
  expect(clock.timers).toBe(0);
});
