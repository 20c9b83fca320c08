// Follows the advice that skein prints for a task that waits: the first way that can be taken, by typing its commands.
import { parseArgs } from 'node:util';
import { type DataWait, dataWaitOf } from '../../../manager/data/advice/waiters.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { Violation } from '../world.ts';
import type { BackupCommands } from './backup_commands.ts';
import type { HostCommands } from './host_commands.ts';
import type { Account } from './ledger.ts';
import type { ServiceCommands } from './service_commands.ts';
import type { Terminal } from './terminal.ts';
import type { VolumeCommands } from './volume_commands.ts';

/** What the operator can do. */
interface Day {
  readonly terminal: Terminal;
  readonly services: ServiceCommands;
  readonly volumes: VolumeCommands;
  readonly hosts: HostCommands;
  readonly backups: BackupCommands;
  adviceTaken: number;
  bringAllBack(): Promise<void>;
  removeNode(nodeId: string): Promise<void>;
}

const FLAGS = {
  from: { type: 'string' },
  node: { type: 'string', default: '' },
  cancel: { type: 'boolean' },
  force: { type: 'boolean' },
  detach: { type: 'boolean', short: 'd' },
  availability: { type: 'string' },
  'constraint-rm': { type: 'string', multiple: true },
} as const;
/** `service scale` waits for its tasks. */
const SCALE_MS = 4_000;

/** As the leader answers `service ps`. */
export async function waitsIn(terminal: Day['terminal']): Promise<readonly DataWait[]> {
  const { store, volumes: places } = (await terminal.leader()).parts;
  const { view } = store;
  return [...view.all('task')].flatMap((task) => dataWaitOf({ view, places }, task) ?? []);
}

/** @param isPatient whether the operator waits for a host that is away, and brings back a disk */
export async function followAdvice(
  day: Day,
  { task, text, ways }: DataWait,
  isPatient: boolean,
): Promise<void> {
  const { terminal } = day;
  const accounts = dataUses(task).map(({ name }) => terminal.ledger.of(name));
  terminal.log(`${task.serviceName} ${text}`);
  for (const way of ways) {
    if (way.kind === 'give-up' && isPatient && accounts.some(({ hasBackup }) => hasBackup)) {
      throw new Violation('safe-advice', `there is a backup, but ${task.serviceName} ${text}`);
    }
    if (way.commands.length > 0) {
      day.adviceTaken += 1;
      if (await typeWay(day, way, accounts)) {
        return;
      }
    }
    if (isPatient && accounts.some((account) => isWorthWaiting(day, account))) {
      return day.bringAllBack();
    }
  }
}

/** @returns false if the copy that the way names is refused, as one without files is */
async function typeWay(day: Day, way: Way, accounts: readonly Account[]): Promise<boolean> {
  const { ledger, simulation } = day.terminal;
  const { hosts } = simulation.fleet;
  const holder = accounts.map((account) => ledger.holderOf(account)).find((one) => one !== undefined);
  const withCopy = hosts.find(({ containers }) =>
    accounts.some(({ name }) => way.kind === 'choose' && containers.data.visible.get(name)?.rows.length),
  );
  const node = (holder ?? withCopy ?? hosts.at(-1))?.containers.name ?? '';
  for (const command of way.commands) {
    if ((await typeCommand(day, command.replace('NODE', node), way)) === 'refused') {
      return false;
    }
  }
  return true;
}

/** Waiting does not help data that is in place and needs a person. */
function isWorthWaiting(day: Day, account: Account): boolean {
  const { ledger } = day.terminal;
  const isStuck = ledger.needsPerson(account) && ledger.holderOf(account) !== undefined;
  return !isStuck && !account.isStranger && canReturn(day, account);
}

function canReturn({ terminal, hosts }: Day, { name, files }: Account): boolean {
  const machines = [
    ...terminal.simulation.fleet.hosts.map(({ containers }) => containers),
    ...hosts.vacancies.map(({ machine }) => machine),
  ];
  return files !== undefined && machines.some((machine) => machine?.data.mounted.get(name) === files);
}

/** A way that promises to keep all data gives up none, whatever its commands are. */
async function typeCommand(day: Day, command: string, { kind }: Way): Promise<unknown> {
  const args = command.split(' ').map((word) => word.replaceAll("'", ''));
  const { values, positionals } = parseArgs({ args, options: FLAGS, allowPositionals: true });
  const [, noun, verb, ...names] = positionals;
  const [first = '', second = ''] = names;
  const keepsAll = kind === 'return' || kind === 'move';
  switch (`${noun} ${verb}`) {
    case 'node update':
      return day.hosts.setAvailability(first, 'active');
    case 'node rm':
      return keepsAll ? day.hosts.remove(first, []) : day.removeNode(first);
    case 'volume move':
      return values.cancel ? day.volumes.cancelMove(first) : day.volumes.move(first, second, values.from);
    case 'volume restore':
      return day.backups.restore(names, values.node);
    case 'volume use':
      return day.volumes.use(names, values.node);
    case 'volume release':
      return day.volumes.release(names, values.node);
    case 'service update':
      return day.services.changeConstraints(first, [], values['constraint-rm'] ?? []);
    case 'service scale':
      for (const [service = '', replicas] of names.map((name) => name.split('='))) {
        await day.services.scale(service, Number(replicas));
      }
      return day.terminal.sleep(SCALE_MS);
    default:
      throw new Violation('safe-advice', `the operator cannot type \`${command}\``);
  }
}
