// Asks a node for the doctor's facts through a channel.
import type { Duplex } from 'node:stream';
import { type NodeFacts, readNodeFacts } from '../../../shared/doctor/facts.ts';
import { postToNode } from '../../channels/node_calls.ts';

export async function askFacts(
  channel: Duplex,
  skipsLinks: boolean,
  signal: AbortSignal,
): Promise<NodeFacts> {
  return readNodeFacts(await postToNode(channel, '/skein/doctor/facts', { SkipLinks: skipsLinks }, signal));
}
