// skein create
import { defineCommand } from '../command.ts';
import { chosenStreams } from './options/attach_flags.ts';
import { createContainer } from './create_container.ts';
import { CREATE_FLAGS } from './options/create_flags.ts';

export const command = defineCommand({
  usage: 'container create [OPTIONS] IMAGE [COMMAND] [ARG...]',
  summary: 'Create a new container',
  aliases: ['container create', 'create'],
  examples: [['create --name db -v data:/data redis:7', 'make a container, and start it later']],
  flags: CREATE_FLAGS,
  args: { min: 1 },
  interspersed: false,
  async run(context, call) {
    const id = await createContainer(context, call, chosenStreams(call.flags));
    context.stdout.write(`${id}\n`);
    return 0;
  },
});
