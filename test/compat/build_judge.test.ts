// Debian's dockerd builds the example Dockerfiles with its classic builder. It must make what build.test.ts expects of skein.
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { Dockerd } from '../../bench/support/dockerd.ts';
import { run } from '../cluster/support/command.ts';
import { labName, projectRoot } from '../cluster/support/lab.ts';
import { Docker, dockerClients } from '../support/api/docker_client.ts';
import { CLASSIC_EXAMPLES } from './build/classic_examples.ts';
import { expectImage, importBase, makeProject, scratchFolder, type Tree } from './build/project.ts';

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1').each(dockerClients().slice(-1))(
  'dockerd',
  (client) => {
    const dockerd = new Dockerd(`${labName}-judge`);
    let docker: Docker;
    let folder: string;
    let base: Tree;

    beforeAll(async () => {
      folder = scratchFolder();
      docker = new Docker(client, dockerd.engine.socket);
      await run(`${projectRoot}deploy/dockerd.sh`, [], { timeoutMs: 120_000 });
      await dockerd.boot();
      base = await importBase(docker, folder);
    });

    afterAll(async () => {
      await dockerd.stop();
      docker.close();
      rmSync(folder, { recursive: true, force: true });
    });

    it.each(CLASSIC_EXAMPLES)('$name', async (example) => {
      const project = makeProject(folder, { Dockerfile: example.text, ...example.files });
      await docker.ok(['build', ...(example.args ?? []), '-t', 'made:1', project]);
      await expectImage(docker, 'made:1', base, example);
    });
  },
);
