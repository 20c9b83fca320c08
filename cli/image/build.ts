// skein build: an image of a Dockerfile and a folder.
import { writeFile } from 'node:fs/promises';
import { buildImage } from '../build/build_image.ts';
import { BUILD_FLAGS } from '../build/flags.ts';
import { defineCommand } from '../command.ts';
import { CliError, messageOf } from '../errors.ts';

export const command = defineCommand({
  usage: 'image build [OPTIONS] PATH | URL | -',
  summary: 'Build an image from a Dockerfile',
  aliases: ['image build', 'build'],
  examples: [
    ['image build -t web .', 'the Dockerfile and the files of this folder'],
    ['image build -t web --target test --build-arg VERSION=2 .', 'a stage, with an argument'],
    ['image build -t web https://git.example/shop.git#main:web', 'a folder of a git repository'],
    ['image build -t web - < Dockerfile', 'a Dockerfile without files'],
  ],
  flags: BUILD_FLAGS,
  args: { min: 1, max: 1 },
  async run(context, { args, flags }) {
    const { id } = await buildImage(context, args[0] ?? '', flags);
    if (flags.iidfile !== undefined) {
      await writeFile(flags.iidfile, id).catch((error: unknown) => {
        throw new CliError(`cannot write ${flags.iidfile}: ${messageOf(error)}`);
      });
    }
    return 0;
  },
});
