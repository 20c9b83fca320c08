// skein service scale: new numbers of replicas for services, then the wait for each.
import { untilInSequence } from '../client/out_of_sequence.ts';
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { forEach } from '../each.ts';
import { CliError, UsageError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { waitForService } from '../progress/wait.ts';
import { DRY_RUN, dryRun } from './spec/dry_run_flag.ts';

export const command = defineCommand({
  usage: 'service scale SERVICE=REPLICAS [SERVICE=REPLICAS...]',
  summary: 'Scale one or multiple replicated services',
  examples: [
    ['service scale web=5', 'five replicas'],
    ['service scale web=5 db=2', 'two services at once'],
  ],
  flags: {
    detach: toggle('Exit immediately instead of waiting for the service to converge', 'd'),
    'dry-run': DRY_RUN,
  },
  args: { min: 1 },
  async run(context, { flags, args }) {
    const wanted = args.map(parseScale);
    if (flags['dry-run']) {
      return tryEach(context, args);
    }
    const scaled: Service[] = [];
    let failure: unknown;
    await forEach(args, async (arg) => {
      const { ref, replicas } = parseScale(arg);
      scaled.push(await untilInSequence(() => scale(context, ref, replicas)));
    }).catch((error: unknown) => {
      failure = error;
    });
    if (!flags.detach) {
      for (const service of scaled) {
        if (wanted.length > 1) {
          context.stdout.write(`${service.ID}: \n`);
        }
        await waitForService(context, service, { quiet: false });
      }
    }
    if (failure !== undefined) {
      throw failure;
    }
    return 0;
  },
});

function parseScale(arg: string): { readonly ref: string; readonly replicas: number } {
  const cut = arg.lastIndexOf('=');
  const text = arg.slice(cut + 1);
  if (cut < 1 || text === '') {
    throw new UsageError(`invalid scale specifier '${arg}': write SERVICE=REPLICAS`);
  }
  const replicas = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(replicas)) {
    throw new UsageError(`invalid replicas value ${text}: it takes a number from 0 up`);
  }
  return { ref: arg.slice(0, cut), replicas };
}

async function scaleRequest(api: Context['api'], ref: string, replicas: number) {
  const service = await api.get<Service>(`/services/${encodeURIComponent(ref)}`);
  const { Mode: mode = {} } = service.Spec;
  if (mode.Replicated === undefined && mode.ReplicatedJob === undefined) {
    throw new CliError(`${ref}: scale can only be used with replicated or replicated-job mode`);
  }
  const call = {
    query: { version: service.Version.Index },
    body: {
      ...service.Spec,
      Mode:
        mode.ReplicatedJob === undefined
          ? { Replicated: { Replicas: replicas } }
          : { ReplicatedJob: { ...mode.ReplicatedJob, TotalCompletions: replicas } },
    },
  };
  return { service, call };
}

/** Each service is tried alone, against the cluster as it is. */
async function tryEach(context: Context, args: readonly string[]): Promise<number> {
  let code = 0;
  await forEach(args, async (arg) => {
    const { ref, replicas } = parseScale(arg);
    const result = await untilInSequence(async () => {
      const { service, call } = await scaleRequest(context.api, ref, replicas);
      return dryRun(context, service, call);
    });
    code = Math.max(code, result);
  });
  return code;
}

/** @returns the service as it was */
async function scale({ api, stdout, stderr }: Context, ref: string, replicas: number): Promise<Service> {
  const { service, call } = await scaleRequest(api, ref, replicas);
  const answer = await api.post<{ readonly Warnings?: readonly string[] | null } | undefined>(
    `/services/${service.ID}/update`,
    call,
  );
  for (const warning of answer?.Warnings ?? []) {
    stderr.write(`${warning}\n`);
  }
  stdout.write(`${ref} scaled to ${replicas}\n`);
  return service;
}
