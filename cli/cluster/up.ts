// skein cluster up: examines servers by ssh, shows a plan, carries it out, and ends with the doctor.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_FAILURE, messageOf } from '../errors.ts';
import { objectPrinter } from '../format/object.ts';
import { alignColumns } from '../format/table.ts';
import { command as doctor } from '../system/doctor.ts';
import { readTyped } from '../typed_line.ts';
import { applyPlan } from './apply.ts';
import { onEach } from './each_host.ts';
import { examine } from './examine.ts';
import type { Wishes } from './facts.ts';
import { Login } from './login.ts';
import { tryPaths } from './paths.ts';
import { type HostPlan, isUpgrade, type Plan, planCluster } from './plan.ts';
import { readHost, readRestore, readWishes, UP_FLAGS } from './wishes.ts';

/** Each host takes up to three ssh processes on this machine. */
const MAX_HOSTS = 200;
const DOCTOR_CRITICAL = 2;
const UNCHANGED = 'Nothing was changed.';

export const command = defineCommand({
  usage: 'cluster up [OPTIONS] [USER@]HOST[:PORT]...',
  summary: 'Make, extend or upgrade a cluster of servers by ssh',
  examples: [
    ['cluster up root@a root@b root@c', 'install or upgrade skein, and form a swarm'],
    ['cluster up --dry-run root@a root@d', 'show how d would join the cluster of a'],
  ],
  flags: UP_FLAGS,
  args: { min: 1, max: MAX_HOSTS },
  async run(given, { flags, args }) {
    const print = flags.format === undefined ? undefined : objectPrinter(given.stdout, flags.format);
    // A program gets only the plan on standard output.
    const context = print === undefined ? given : { ...given, stdout: given.stderr };
    const targets = args.map((name) => ({ name, target: readHost(name) }));
    const wishes = await readWishes(flags, args);
    const restore = await readRestore(flags, context.now());
    const folder = await mkdtemp(join(tmpdir(), 'skein-'));
    const configFile = flags['ssh-config'];
    const logins = targets.map(
      (host, at) => new Login(context, { ...host, configFile, controlSocket: join(folder, String(at)) }),
    );
    try {
      const run = await prepare(context, logins, wishes).catch(failWith(UNCHANGED));
      context.stdout.write(planText(run.plan));
      if (restore !== undefined) {
        context.stdout.write('The swarm, its images and its data come from the backup.\n');
      }
      print?.(planJson(run.plan));
      if (flags['dry-run']) {
        return 0;
      }
      const asks =
        !flags.yes && context.stdin.isTTY === true && run.hosts.some((host) => stepsOf(host) !== '');
      if (asks && !/^y(es)?$/i.test(await readTyped(context, 'Go on? [y/N] '))) {
        throw new CliError(UNCHANGED);
      }
      await applyPlan({ ...run, restore }).catch(failWith('Mend that, then run the same command again.'));
      return (await doctor.execute({ ...context, api: run.guide }, [])) < DOCTOR_CRITICAL ? 0 : EXIT_FAILURE;
    } finally {
      await onEach(logins, (login) => login.stop());
      await rm(folder, { recursive: true, force: true });
    }
  },
});

/** @throws CliError with all problems that the checks find */
async function prepare(context: Context, logins: readonly Login[], wishes: Wishes) {
  context.stdout.write('Checking kernels, clocks, disks, ports and paths\n');
  // On a terminal, ssh and sudo may ask questions.
  await onEach(logins, (login) => login.start(), context.stdin.isTTY === true ? 1 : undefined);
  const plan = planCluster(await onEach(logins, (login) => examine(login, context.now)), wishes);
  const loginOf = (name: string): Login => {
    const login = logins.find((one) => one.name === name);
    if (login === undefined) {
      throw new RangeError(`the plan has the unknown host ${name}`);
    }
    return login;
  };
  const hosts = plan.hosts.map((host) => ({ ...host, login: loginOf(host.name) }));
  const problems = plan.problems.length > 0 ? plan.problems : await tryPaths(plan, hosts);
  if (problems.length > 0) {
    throw new CliError(problems.join('\n'));
  }
  return { context, plan, hosts, guide: loginOf(plan.guide).api };
}

function failWith(advice: string): (error: unknown) => never {
  return (error) => {
    throw new CliError(`${messageOf(error)}\n${advice}`, { cause: error });
  };
}

function planText({ hosts, notes }: Plan): string {
  const rows = hosts.map((host) =>
    [host.name, host.address, host.role, stepsOf(host) || 'nothing to do'].join('\t'),
  );
  const remarks = [
    ...packageLines(hosts),
    ...(hosts.some(isUpgrade)
      ? ['Nodes are upgraded one at a time, the leader last. Containers run on.\n']
      : []),
    ...notes.map((note) => `Note: ${note}\n`),
  ];
  return `\n${alignColumns(['HOST\tADDRESS\tROLE\tPLAN', ...rows])}\n${remarks.join('')}`;
}

/** Names the hosts of each package only if there are several packages. */
function packageLines(hosts: readonly HostPlan[]): readonly string[] {
  const paths = [...new Set(hosts.map(({ install }) => install?.path))].filter((path) => path !== undefined);
  return paths.map((path) => {
    const names = hosts.filter(({ install }) => install?.path === path).map(({ name }) => name);
    return paths.length === 1 ? `Package: ${path}\n` : `Package: ${path} for ${names.join(', ')}\n`;
  });
}

function planJson({ hosts, notes }: Plan) {
  return {
    Hosts: hosts.map((host) => ({
      Host: host.name,
      Address: host.address,
      Role: host.role,
      Entry: host.entry,
      InstalledVersion: host.installedVersion ?? '',
      NewVersion: host.install?.version ?? '',
      Package: host.install?.path ?? '',
    })),
    Notes: notes,
  };
}

function stepsOf({ install, installedVersion, entry }: HostPlan): string {
  const isNew = installedVersion === undefined || installedVersion === install?.version;
  return [
    ...(install === undefined
      ? []
      : [`${isNew ? 'install' : `upgrade ${installedVersion} to`} ${install.version}`]),
    ...(entry === 'member' ? [] : [entry === 'init' ? 'make the swarm' : 'join']),
  ].join(', ');
}
