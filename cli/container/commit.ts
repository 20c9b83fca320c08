// skein commit: an image from what a container changed.
import { defineCommand } from '../command.ts';
import { list, text, toggle } from '../flags/flag.ts';
import { splitReference } from '../image/reference.ts';

export const command = defineCommand({
  usage: 'container commit [OPTIONS] CONTAINER [REPOSITORY[:TAG]]',
  summary: "Create a new image from a container's changes",
  aliases: ['container commit', 'commit'],
  examples: [
    ['commit web web:mended', 'make an image'],
    [`commit --change 'CMD ["httpd"]' web web:2`, 'and say what it runs'],
  ],
  flags: {
    author: text('Author (e.g., "John Hannibal Smith <hannibal@a-team.com>")', 'a'),
    change: list('Apply Dockerfile instruction to the created image', 'c'),
    message: text('Commit message', 'm'),
    pause: toggle('Pause container during commit', 'p', true),
  },
  args: { min: 1, max: 2 },
  async run({ api, stdout }, { flags, args: [container = '', reference = ''] }) {
    const { repository, tag } = splitReference(reference);
    const { Id } = await api.post<{ readonly Id: string }>('/commit', {
      query: {
        container,
        repo: repository,
        tag,
        author: flags.author,
        comment: flags.message,
        changes: flags.change,
        ...(!flags.pause && { pause: '0' }),
      },
      endless: true,
    });
    stdout.write(`${Id}\n`);
    return 0;
  },
});
