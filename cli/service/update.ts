// skein service update: reads the service, changes its spec by the flags, writes it back, and waits.
import { isDeepStrictEqual } from 'node:util';
import { untilInSequence } from '../client/out_of_sequence.ts';
import { registryAuthFor } from '../client/registry_auth.ts';
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { tellAddresses } from '../domain/addresses.ts';
import { UsageError } from '../errors.ts';
import { awaitSecondCopies } from '../image/second_copies.ts';
import { waitForService } from '../progress/wait.ts';
import { checkRulesKnown } from './spec/domain_rules.ts';
import { domainsOf } from './spec/domains.ts';
import { dryRun } from './spec/dry_run_flag.ts';
import { checkPortAddresses } from './spec/port_addresses.ts';
import { pinImage, resolveFiles, resolveNetworks } from './spec/resolve.ts';
import type { Json } from './spec/scalars.ts';
import { UPDATE_FLAGS } from './spec/update_flags.ts';
import { updateSpec } from './spec/update_spec.ts';

/** Flags that say how to update, not what. */
const MANNER_FLAGS: readonly string[] = [
  'detach',
  'dry-run',
  'quiet',
  'with-registry-auth',
  'no-resolve-image',
];

export const command = defineCommand({
  usage: 'service update [OPTIONS] SERVICE',
  summary: 'Update a service',
  examples: [
    ['service update --image web:2 web', 'roll out a new image, one task at a time'],
    ['service update --build . web', 'build this folder again, and roll it out'],
    ['service update --env-add V=2 --limit-memory 256m web', 'change what its tasks get'],
    ['service update --dry-run --reserve-memory 2g web', 'see first whether it would fit'],
    ['service update --force web', 'replace every task, though nothing changes'],
    ['service update --rollback web', 'go back to what ran before the last update'],
  ],
  flags: UPDATE_FLAGS,
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [ref = ''], changed }) {
    const { api, env, stdout, stderr } = context;
    if (flags.rollback && Object.keys(UPDATE_FLAGS).some((name) => isOtherChange(name) && changed(name))) {
      throw new UsageError('other flags may not be combined with --rollback');
    }
    if (flags.build !== undefined && flags['dry-run']) {
      throw new UsageError('--dry-run changes nothing, and --build would move a tag: leave one of them out');
    }
    const read = () => api.get<Service>(`/services/${encodeURIComponent(ref)}`);
    const built =
      flags.build === undefined
        ? undefined
        : await (await import('../build/for_service.ts')).rebuildForService(
            context,
            flags.build,
            await read(),
            flags,
          );
    const newImage = built ?? flags.image;
    const inSequence = <T>(change: () => Promise<T>) => (flags.rollback ? change() : untilInSequence(change));
    if (flags['dry-run']) {
      return inSequence(async () => {
        const { service, call } = await request();
        return dryRun(context, service, call);
      });
    }
    const { service, body, answer } = await inSequence(async () => {
      const { service, call } = await request();
      const answer = await api.post<{ readonly Warnings?: readonly string[] | null } | undefined>(
        `/services/${service.ID}/update`,
        call,
      );
      return { service, body: call.body, answer };
    });
    for (const warning of answer?.Warnings ?? []) {
      stderr.write(`${warning}\n`);
    }
    stdout.write(`${ref}\n`);
    const code = flags.detach
      ? 0
      : await waitForService(context, service, { quiet: flags.quiet, rollbackAsked: flags.rollback });
    if (!flags.detach && code === 0 && newImage !== undefined) {
      await awaitSecondCopies(context, [service.Spec.Name], flags.quiet);
    }
    if (!flags.rollback && domainsOf(body).length > 0) {
      await tellAddresses(context, {
        services: new Set([service.ID]),
        awaitsReplicas: !flags.detach,
        waits: !flags.detach && !isDeepStrictEqual(domainsOf(body), domainsOf(service.Spec)),
        out: flags.quiet ? undefined : stderr,
      });
    }
    return code;

    /** Reads after the build, because the service may change meanwhile. */
    async function request() {
      const service = await read();
      const body = flags.rollback ? service.Spec : await newSpec(service);
      const image = newImage ?? service.Spec.TaskTemplate.ContainerSpec.Image;
      const auth = flags['with-registry-auth'] ? await registryAuthFor(image, { env, stderr }) : undefined;
      const call = {
        query: {
          version: service.Version.Index,
          resolveImage: newImage === undefined ? undefined : 'true',
          rollback: flags.rollback ? 'previous' : undefined,
          registryAuthFrom: auth === undefined ? (flags.rollback ? 'previous-spec' : 'spec') : undefined,
        },
        body,
        ...(auth !== undefined && { headers: { 'x-registry-auth': auth } }),
      };
      return { service, call };
    }

    async function newSpec(service: Service): Promise<Json> {
      const [networksAdded, networksRemoved, secretsAdded, configsAdded] = await Promise.all([
        resolveNetworks(api, flags['network-add']),
        resolveNetworks(
          api,
          flags['network-rm'].map((name) => ({ Target: name })),
        ),
        resolveFiles(api, 'secret', flags['secret-add']),
        resolveFiles(api, 'config', flags['config-add']),
        checkPortAddresses(api, flags['publish-add']),
      ]);
      const pinned =
        newImage === undefined
          ? undefined
          : flags['no-resolve-image'] || built !== undefined
            ? { image: newImage, platforms: undefined }
            : await pinImage(api, newImage, env, stderr);
      const spec = updateSpec(service.Spec, flags, changed, {
        image: pinned,
        networksAdded,
        networksRemoved: networksRemoved.map((network) => network.Target),
        secretsAdded,
        configsAdded,
        env,
      });
      await checkRulesKnown(api, spec, service.Spec);
      return spec;
    }
  },
});

function isOtherChange(name: string): name is keyof typeof UPDATE_FLAGS {
  return name !== 'rollback' && !MANNER_FLAGS.includes(name);
}
