// Finds the containers of a database on the hosts themselves, and talks to them. It asks no manager, so it also finds a
// server that the managers do not know.
import { run } from '../support/command.ts';
import { Engine } from '../support/engine.ts';
import type { Host } from '../support/lab.ts';
import { HOSTS } from './hosts.ts';
import { imageOf, type Program } from './programs.ts';

/** A server that a backup has paused answers late. Its row then counts as not acknowledged. */
const ANSWER_MS = 10_000;

export interface Server {
  readonly host: Host;
  readonly containerId: string;
  readonly pid: number;
  readonly volume: string;
}

interface ContainerJson {
  readonly State: { readonly Pid: number };
  readonly Mounts: readonly { readonly Name?: string; readonly Destination: string }[];
}

export async function serversOf(program: Program): Promise<readonly Server[]> {
  // A host may be off, and a container may end meanwhile.
  const found = await Promise.all(HOSTS.map((host) => serversOn(host, program).catch(() => [])));
  return found.flat();
}

async function serversOn(host: Host, program: Program): Promise<readonly Server[]> {
  const engine = new Engine(host);
  const listed = (await engine.call('GET', '/containers/json')) as readonly { Id: string; Image: string }[];
  const servers: Server[] = [];
  for (const { Id } of listed.filter(({ Image }) => Image.startsWith(imageOf(program)))) {
    const { State, Mounts } = (await engine.call('GET', `/containers/${Id}/json`)) as ContainerJson;
    const volume = Mounts.find(({ Destination }) => Destination === program.folder)?.Name ?? '';
    servers.push({ host, containerId: Id, pid: State.Pid, volume });
  }
  return servers;
}

/** The numbers that the statement prints. Undefined if the server does not confirm it. */
export async function query(
  program: Program,
  { pid }: Server,
  statement: string,
): Promise<readonly number[] | undefined> {
  const entering = ['--target', String(pid), '--mount', '--net'];
  return await run('nsenter', [...entering, ...program.client, statement], { timeoutMs: ANSWER_MS }).then(
    ({ stdout }) => stdout.split('\n').filter(Boolean).map(Number),
    () => undefined,
  );
}
