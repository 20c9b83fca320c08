// skein stack run: runs one command in a new container of a service, and ends with its exit code.
import { randomBytes } from 'node:crypto';
import { shortName } from '../../shared/api/stack_names.ts';
import type { Port, Service, ServiceSpec } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, UsageError } from '../errors.ts';
import { listOf, text, toggle } from '../flags/flag.ts';
import { resolveEnvironment } from '../opts/pairs.ts';
import { mergeAddresses, parsePublish } from '../opts/publish.ts';
import { shellWords } from '../opts/resources.ts';
import { COMPOSE_FLAGS } from './compose/flags.ts';
import { REFUSED_BY_RUN } from './daily/compose_flags.ts';
import { runOneOff } from './daily/one_off.ts';
import { oneOffSpec, withPorts } from './daily/one_off_spec.ts';
import { withDependencies } from './daily/order.ts';
import { findBlueprint } from './daily/blueprint.ts';
import { PROCESS_FLAGS, splitCommand, wantsTerminal } from './daily/process_flags.ts';
import { narrowed } from './daily/selection.ts';
import { requireFeature, startServices } from './daily/switch.ts';
import { findTarget, TARGET_FLAGS } from './daily/target.ts';
import { type ClusterState, dependenciesOf, isJob, isStopped, SILENT } from './model.ts';
import { fixedPorts, portKey } from './plan/order.ts';
import { makePlan } from './plan/plan.ts';
import { readCluster, withForeignData } from './read_cluster.ts';

const ID_BYTES = 3;

export const command = defineCommand({
  usage: 'stack run [OPTIONS] [STACK] SERVICE [COMMAND] [ARG...]',
  summary: 'Run a one-off command in a new container of a service',
  examples: [
    ['stack run web ./manage.py migrate', "with the service's image, secrets, networks and data"],
    ['stack run db psql -h db -U postgres < dump.sql', 'with input'],
    ['stack run -d web ./manage.py reindex', 'long work that needs no open connection'],
    ['stack run --entrypoint sh tools', 'a shell in a service of a profile that is not deployed'],
  ],
  flags: {
    ...COMPOSE_FLAGS,
    ...TARGET_FLAGS,
    ...PROCESS_FLAGS,
    ...REFUSED_BY_RUN,
    build: toggle("Build the service's image first"),
    detach: toggle('Run the command in the background, and print its name', 'd'),
    entrypoint: text('Override the entrypoint of the service'),
    'no-deps': toggle('Do not start the services that it depends on'),
    publish: listOf('Publish a port of the command on every node', parsePublish, 'port', 'p'),
    quiet: toggle('Suppress progress output', 'q'),
    rm: toggle('As in Compose. The container is always removed'),
    'service-ports': toggle('Publish the ports of a service that is not deployed', 'P'),
    'with-registry-auth': toggle('Send registry authentication details to the node'),
  },
  args: { min: 1 },
  interspersed: false,
  async run(context, call) {
    const { flags } = call;
    if (flags['compose-file'].includes('-')) {
      throw new UsageError('standard input belongs to the command: give -c the path of a file');
    }
    if (flags['service-ports'] && flags.publish.length > 0) {
      throw new UsageError('give either --service-ports or --publish');
    }
    const tty = !flags.detach && wantsTerminal(context, flags);
    const target = await findTarget(context, call);
    const { key, words } = splitCommand(target.words);
    if (flags.entrypoint?.trim() === '' && words.length === 0) {
      throw new UsageError('an empty --entrypoint needs a command');
    }
    const own = await readCluster(context.api, target.stack);
    requireFeature(own.nodes, 'run', 'node');
    const blueprint = await findBlueprint(context, own, key, flags);
    const usualEntrypoint = blueprint.lacksEntrypoint && words.length > 0 ? [] : undefined;
    const deployed = own.services.find(({ Spec }) => Spec.Name === blueprint.spec.Name);
    const ports = flags['service-ports']
      ? freePorts(blueprint.spec, deployed)
      : mergeAddresses(flags.publish);
    const spec = oneOffSpec(
      blueprint.spec,
      {
        id: randomBytes(ID_BYTES).toString('hex'),
        words,
        entrypoint: flags.entrypoint === undefined ? usualEntrypoint : shellWords(flags.entrypoint),
        env: resolveEnvironment(flags.env, context.env),
        user: flags.user,
        workdir: flags.workdir,
        tty,
        stdin: flags.interactive && !flags.detach,
        isDetached: flags.detach,
      },
      own.tasks.filter(({ ServiceID }) => ServiceID === deployed?.ID),
    );
    // Only a deploy replaces a network whose settings have changed.
    const networks = blueprint.wanted.networks.filter(
      ({ Name }) => !own.networks.some((one) => one.Name === Name),
    );
    const wanted = narrowed({ ...blueprint.wanted, networks }, [spec]);
    const cluster = await withForeignData(context.api, own, wanted);
    const spared = new Set(own.services.map(({ Spec }) => Spec.Name));
    const plan = makePlan(wanted, cluster, { prune: false, spared });
    const [step] = plan.steps;
    if (step === undefined || plan.problems.length > 0) {
      throw new CliError(plan.problems.join('\n'));
    }
    if (!flags['no-deps']) {
      // Standard output belongs to the command.
      await startDependencies(
        { ...context, stdout: flags.quiet ? SILENT : context.stderr },
        blueprint.spec,
        own,
      );
    }
    // The leader checks the ports. The plan would advise to remove the service that has one.
    return runOneOff(context, {
      step: { ...step, spec: withPorts(step.spec, ports) },
      plan,
      cluster,
      withRegistryAuth: flags['with-registry-auth'],
    });
  },
});

/** A service keeps its ports also while it is stopped. */
function freePorts(spec: ServiceSpec, deployed: Service | undefined): readonly Port[] {
  const taken = new Set((deployed === undefined ? [] : fixedPorts(deployed.Spec)).map(portKey));
  const port = fixedPorts(spec).find((one) => taken.has(portKey(one)));
  if (port !== undefined) {
    throw new CliError(
      `${spec.Name} has port ${port.PublishedPort}: give the command another with --publish PORT:${port.TargetPort}`,
    );
  }
  return spec.EndpointSpec?.Ports ?? [];
}

/** As in Compose, they run on afterwards. It deploys none, because that would be a release which nobody has seen. */
async function startDependencies(
  context: Context,
  spec: ServiceSpec,
  { stack, services: all }: ClusterState,
): Promise<void> {
  const specs = all.map(({ Spec }) => Spec);
  const deployed = new Set(specs.map(({ Name }) => Name));
  const direct = dependenciesOf(spec, deployed).map(({ name }) => name);
  const missing = direct.filter((name) => !deployed.has(name) && name.startsWith(`${stack}_`));
  if (missing.length > 0) {
    const keys = missing.map((name) => shortName(stack, name)).join(' ');
    throw new CliError(
      `${spec.Name} depends on services that are not deployed: run \`skein stack deploy ${stack} ${keys}\`, or add --no-deps`,
    );
  }
  const needed = withDependencies(direct, specs);
  // One that is still starting is waited for, too.
  const isAbsent = ({ Spec, ServiceStatus: status }: Service) =>
    isStopped(Spec) || (status?.RunningTasks === 0 && status.DesiredTasks > 0);
  const chosen = all.filter((one) => needed.has(one.Spec.Name) && !isJob(one.Spec) && isAbsent(one));
  await startServices(context, { stack, all, chosen }, {});
}
