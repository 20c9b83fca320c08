// skein swarm leave: this host stops being a node.
import { defineCommand } from '../command.ts';
import { toggle } from '../flags/flag.ts';

export const command = defineCommand({
  usage: 'swarm leave [OPTIONS]',
  summary: 'Leave the swarm',
  examples: [
    ['swarm leave', 'take a worker out of its swarm'],
    ['swarm leave --force', 'take out a manager, when it cannot be demoted first'],
  ],
  flags: {
    force: toggle(
      "Force this node to leave the swarm, ignoring warnings. A manager erases its copy of the swarm's state: " +
        'with the last one the swarm is lost, and without a majority of them nothing can be changed',
      'f',
    ),
  },
  args: { min: 0, max: 0 },
  needsOneHost: true,
  async run({ api, stdout }, { flags }) {
    await api.post('/swarm/leave', { query: { force: flags.force } });
    stdout.write('Node left the swarm.\n');
    return 0;
  },
});
