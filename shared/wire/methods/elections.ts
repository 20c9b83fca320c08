// The call by which nodes learn of a new leader.
import type { ElectionService } from '../../protocol/elections.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { electedLeader } from '../calls/raft_membership.ts';
import { streamMethods } from './build.ts';

export const electionMethods: MethodTable<ElectionService> = {
  watch: streamMethods('Elections', ['worker', 'manager']).serverStreamWithoutRequest('Watch', electedLeader),
};
