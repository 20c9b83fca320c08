// skein swarm unlock: gives a locked manager the key of its state.
import type { Info } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { readHidden } from '../hidden_input.ts';

export const command = defineCommand({
  usage: 'swarm unlock',
  summary: 'Unlock swarm',
  examples: [
    ['swarm unlock', 'type or paste the key; it is not shown'],
    ['swarm unlock < key.txt', 'unlock with a key from a file'],
  ],
  flags: {},
  args: { min: 0, max: 0 },
  needsOneHost: true,
  async run(context) {
    const key = (await readHidden(context, 'Please enter unlock key: ')).trim();
    // Only the last message needs this answer, so its failure must not keep a manager locked.
    const before = await context.api.get<Info>('/info').catch(() => undefined);
    await context.api.post('/swarm/unlock', { body: { UnlockKey: key } });
    if (before?.Swarm?.LocalNodeState === 'active') {
      context.stderr.write('The key is right, and this manager is already unlocked.\n');
    }
    return 0;
  },
});
