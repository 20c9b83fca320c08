// `docker inspect TASK-ID` asks for a container first, and in skein a task's id names its container too. So that answer also
// has the fields of the task, which scripts for Swarm read.
import type { FastifyReply } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import type { ClusterBackend } from '../backend.ts';
import { limited } from '../limited.ts';
import { TASK_ID } from '../remote/remote_containers.ts';
import { callContext } from '../request.ts';
import { taskWriter } from './services.ts';

/** The container is shown without a leader too. */
const LEADER_MS = 2_000;

/** Undefined unless this node is a manager and the reference is a task's id. */
export async function taskFields(
  backend: ClusterBackend,
  reference: string,
  reply: FastifyReply,
): Promise<object | undefined> {
  if (!TASK_ID.test(reference) || !backend.node.status().controlAvailable) {
    return undefined;
  }
  try {
    const context = limited(systemClock, callContext(reply), LEADER_MS);
    const task = await backend.node.control().getTask({ ref: reference }, context);
    // Go's decoder would take `ID` for the container's `Id`.
    const { ID: _id, ...fields } = JSON.parse(String(await taskWriter(backend, context)([task])));
    return fields;
  } catch {
    return undefined;
  }
}
