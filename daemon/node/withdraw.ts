// Removes the entry of a node that got a manager's certificate and then could not join. It would stay in the list without a name.
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { CurrentIdentity, type Identity } from '../../shared/identity/identity.ts';
import type { Logger } from '../../shared/log.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { controlMethods } from '../../shared/wire/methods/control.ts';
import { localContext } from './local_manager.ts';

/** For all managers together. The user waits for the join's own error meanwhile. */
const WITHDRAW_MS = 5_000;

export interface WithdrawDependencies {
  readonly clock: Clock;
  readonly log: Logger;
}

/** Never rejects. */
export async function withdraw(
  { clock, log }: WithdrawDependencies,
  identity: Identity,
  remotes: readonly string[],
): Promise<void> {
  const { nodeId } = identity;
  const trust = { kind: 'member', identity: new CurrentIdentity(identity) } as const;
  const context = localContext(WITHDRAW_MS);
  for (const address of remotes) {
    const connection = new RpcConnection({ clock }, { target: { kind: 'tcp', address, trust } });
    try {
      await client(controlMethods, connection).removeNode({ ref: nodeId, force: true }, context);
      return;
    } catch (error) {
      log.warn(
        { nodeId, error: errorMessage(error) },
        'the failed join may have left a node: remove it with skein node rm',
      );
    } finally {
      connection.close();
    }
  }
}
