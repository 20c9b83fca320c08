// skein service create: turns flags into a spec, names into ids and the image into a digest, and waits for the service.
import { posix } from 'node:path';
import { registryAuthFor } from '../client/registry_auth.ts';
import type { Mount } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { tellAddresses } from '../domain/addresses.ts';
import { imageVolumes } from '../image/declared_volumes.ts';
import { readEnvironmentFile } from '../opts/pairs.ts';
import { awaitSecondCopies } from '../image/second_copies.ts';
import { waitForService } from '../progress/wait.ts';
import { CREATE_FLAGS } from './spec/create_flags.ts';
import { buildSpec } from './spec/create_spec.ts';
import { checkRulesKnown } from './spec/domain_rules.ts';
import { domainsOf } from './spec/domains.ts';
import { dryRun } from './spec/dry_run_flag.ts';
import { checkPortAddresses } from './spec/port_addresses.ts';
import { pinImage, resolveFiles, resolveNetworks } from './spec/resolve.ts';

export const command = defineCommand({
  usage: 'service create [OPTIONS] IMAGE [COMMAND] [ARG...]',
  summary: 'Create a new service',
  examples: [
    [
      'service create --name web --replicas 3 --publish 8080:80 nginx:alpine',
      'three replicas behind port 8080 of every node',
    ],
    ['service create --name shop --domain shop.example.com:80 nginx:alpine', 'HTTPS on every node'],
    ["service create --name backup --schedule '0 3 * * *' backup:1", 'a job that runs every night'],
    ['service create --build . --publish 8080:80 web', 'build this folder, and run it as the service web'],
    ['service create --mode global --constraint node.role==worker agent:1', 'one task on each worker'],
    [
      'service create --name db --secret source=pw,target=db_pw --mount type=volume,source=data,target=/data db:1',
      'a secret as a file, and a volume',
    ],
  ],
  flags: CREATE_FLAGS,
  args: { min: 1 },
  interspersed: false,
  async run(context, { flags, args, changed }) {
    const { api, env, stdout, stderr } = context;
    const [image = '', ...command] = args;
    const [fileLines, networks, secrets, configs] = await Promise.all([
      Promise.all(flags['env-file'].map(readEnvironmentFile)),
      resolveNetworks(api, flags.network),
      resolveFiles(api, 'secret', flags.secret),
      resolveFiles(api, 'config', flags.config),
      checkPortAddresses(api, flags.publish),
    ]);
    const built =
      flags.build === undefined
        ? undefined
        : await (await import('../build/for_service.ts')).buildForService(context, flags.build, image, flags);
    const pinned =
      flags['no-resolve-image'] || built !== undefined
        ? { image, platforms: undefined }
        : await pinImage(api, image, env, stderr);
    const spec = buildSpec({ ...flags, ...built }, changed, {
      ...pinned,
      command,
      fileLines: fileLines.flat(),
      networks,
      secrets,
      configs,
      env,
    });
    await checkRulesKnown(api, spec);
    const mounted = new Set(
      (flags.mount as readonly Mount[]).map(({ Target = '' }) => posix.resolve('/', Target)),
    );
    const declared = await imageVolumes(
      context,
      pinned.image,
      !flags['no-resolve-image'] && pinned.image.includes('@'),
    );
    for (const path of declared?.filter((one) => !mounted.has(one)) ?? []) {
      stderr.write(
        `the image keeps data in ${path}, which is deleted when a task ends. To keep it, add --mount type=volume,src=NAME,dst=${path}\n`,
      );
    }
    const auth = flags['with-registry-auth'] ? await registryAuthFor(image, { env, stderr }) : undefined;
    const call = {
      body: spec,
      ...(auth !== undefined && { headers: { 'x-registry-auth': auth } }),
    };
    if (flags['dry-run']) {
      return dryRun(context, undefined, call);
    }
    const created = await api.post<{ readonly ID: string; readonly Warnings?: readonly string[] | null }>(
      '/services/create',
      call,
    );
    for (const warning of created.Warnings ?? []) {
      stderr.write(`${warning}\n`);
    }
    stdout.write(`${created.ID}\n`);
    const code = flags.detach ? 0 : await waitForService(context, created, { quiet: flags.quiet });
    if (!flags.detach && code === 0) {
      await awaitSecondCopies(context, [flags.name ?? ''], flags.quiet);
    }
    if (domainsOf(spec).length > 0) {
      await tellAddresses(context, {
        services: new Set([created.ID]),
        waits: !flags.detach,
        out: flags.quiet ? undefined : stderr,
      });
    }
    return code;
  },
});
