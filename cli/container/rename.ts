// skein rename
import { defineCommand } from '../command.ts';
import { containerPath } from './copy/container_path.ts';

export const command = defineCommand({
  usage: 'container rename CONTAINER NEW_NAME',
  summary: 'Rename a container',
  aliases: ['container rename', 'rename'],
  examples: [['rename web old-web', 'also while it runs']],
  flags: {},
  args: { min: 2, max: 2 },
  async run({ api }, { args: [container = '', name = ''] }) {
    await api.post(containerPath(container, 'rename'), { query: { name } });
    return 0;
  },
});
