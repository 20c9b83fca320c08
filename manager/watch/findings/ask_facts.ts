// Asks a node for the doctor's facts through a channel.
import type { Duplex } from 'node:stream';
import { type NodeFacts, readNodeFacts } from '../../../shared/doctor/facts.ts';
import { postToNode } from '../../channels/node_calls.ts';

export interface FactsQuestion {
  /** The node tests neither ports nor networks. */
  readonly skipsLinks: boolean;
  /** The node says which of these it lacks. */
  readonly images: readonly string[];
}

export async function askFacts(
  channel: Duplex,
  { skipsLinks, images }: FactsQuestion,
  signal: AbortSignal,
): Promise<NodeFacts> {
  const question = { SkipLinks: skipsLinks, Images: images };
  return readNodeFacts(await postToNode(channel, '/skein/doctor/facts', question, signal));
}
