// Which container a name means: a container's name or id, or a service, of which a running replica is chosen. The user is
// told which one.
import { ApiError, type Client } from '../../client/client.ts';
import type { SwarmNode, Task } from '../../client/types.ts';
import type { Output } from '../../context.ts';
import { CliError } from '../../errors.ts';

/**
 * @returns what the container calls of the API take
 * @throws CliError when nothing of that name runs
 */
export async function chooseContainer(api: Client, name: string, stderr: Output): Promise<string> {
  try {
    await api.get(`/containers/${encodeURIComponent(name)}/json`);
    return name;
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 404) {
      throw error;
    }
    const replica = await runningReplica(api, name);
    if (replica === undefined) {
      throw error;
    }
    stderr.write(`${name}: using ${replica.name} on ${replica.node}\n`);
    return replica.name;
  }
}

async function runningReplica(
  api: Client,
  service: string,
): Promise<{ readonly name: string; readonly node: string } | undefined> {
  let tasks: readonly Task[];
  try {
    tasks = await api.get<readonly Task[]>('/tasks', { filters: { service: [service] } });
  } catch {
    // No such service, or no manager here: the first answer is the better one.
    return undefined;
  }
  const running = tasks.filter(({ Status, WaitsForData }) => Status.State === 'running' && !WaitsForData);
  const [task] = running.sort((one, other) => (one.Slot ?? 0) - (other.Slot ?? 0));
  if (task === undefined) {
    if (tasks.length === 0) {
      return undefined;
    }
    throw new CliError(`no replica of ${service} runs: see "skein service ps ${service}"`);
  }
  const node = await api
    .get<SwarmNode>(`/nodes/${task.NodeID}`)
    .then(({ Description }) => Description?.Hostname ?? task.NodeID ?? '');
  return { name: `${service}.${task.Slot ?? task.NodeID}`, node };
}
