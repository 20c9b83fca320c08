// skein rm
import { ApiError } from '../client/client.ts';
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { toggle } from '../flags/flag.ts';
import { containerPath } from './copy/container_path.ts';

export const command = defineCommand({
  usage: 'container rm [OPTIONS] CONTAINER [CONTAINER...]',
  summary: 'Remove one or more containers',
  aliases: ['container rm', 'container remove', 'rm'],
  examples: [['rm --force --volumes db', 'remove it with its unnamed volumes, though it runs']],
  flags: {
    force: toggle('Force the removal of a running container (uses SIGKILL)', 'f'),
    link: toggle('Remove the specified link', 'l'),
    volumes: toggle('Remove anonymous volumes associated with the container', 'v'),
  },
  args: { min: 1 },
  run: ({ api, stdout, stderr }, { flags: { force, link, volumes }, args }) =>
    forEach(args, async (name) => {
      try {
        // A link is named CONTAINER/ALIAS.
        const [container = '', alias] = link ? name.replace(/^\//, '').split('/') : [name];
        await api.delete(containerPath(container, alias && encodeURIComponent(alias)), {
          query: { force, link, v: volumes },
          endless: true,
        });
      } catch (error) {
        if (force && error instanceof ApiError && error.status === 404) {
          stderr.write(`${error.message}\n`);
          return;
        }
        throw error;
      }
      stdout.write(`${name}\n`);
    }),
});
