// A task with data is not replaced when its node is down. It keeps the state `running`, but serves nobody.
import type { Task } from '../../shared/model/task.ts';
import type { ReadView } from './api.ts';

export function isOnDownNode(view: Pick<ReadView, 'get'>, { nodeId }: Task): boolean {
  return view.get('node', nodeId)?.status.state === 'down';
}
