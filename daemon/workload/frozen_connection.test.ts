// A process that wakes from a freeze runs its timers before it reads. So it writes to connections that are gone.
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { AsyncQueue } from '../../shared/async/queue.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import { CurrentIdentity } from '../../shared/identity/identity.ts';
import { testCluster } from '../../shared/identity/test/test_cluster.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { callContext, echoMethods } from '../../shared/rpc/test/echo.ts';
import { Harness } from '../../shared/rpc/test/harness.ts';
import { watchPeerHost } from '../../worker/kernel/sockets/peer_watch.ts';

it('an agent connects again after it has written to a connection that the manager had closed', async () => {
  const harness = new Harness();
  onTestFinished(() => harness.close());
  const identity = await (await testCluster()).identity('manager');
  const { address, listener } = await harness.server(identity);
  const trust = { kind: 'member', identity: new CurrentIdentity(identity) } as const;
  const connection = new RpcConnection({ clock, watchPeerHost }, { target: { kind: 'tcp', address, trust } });
  onTestFinished(() => connection.close());
  const echo = client(echoMethods, connection);
  const session = new AbortController();
  for (const stream of ['session', 'logs', 'figures']) {
    const words = new AsyncQueue<string>(1);
    words.push(stream);
    await echo.chat(words, callContext(session.signal))[Symbol.asyncIterator]().next();
  }
  await setImmediate();

  listener.closeConnections();
  session.abort();

  // The pings would need a minute.
  await expect
    .poll(() => echo.whoAmI(callContext()), { timeout: 12_000 })
    .toMatchObject({ forwarded: false });
});
