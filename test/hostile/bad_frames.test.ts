// Malformed HTTP/2 and gRPC against a manager that the test started. A malformed message ends only its own call or
// connection, within a limit of memory. A correct client beside it notices nothing.
import { connect as connectTcp, type Socket } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { CurrentIdentity } from '../../shared/identity/identity.ts';
import type { ManagerService } from '../../shared/protocol/control.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { MAX_STRANGER_CONNECTIONS } from '../../shared/rpc/limits.ts';
import { managerMethods } from '../../shared/wire/methods/manager.ts';
import { CALL_ATTACKS, CONNECTION_ATTACKS, flood, MALFORMED_REQUESTS, trickle } from './support/attacks.ts';
import { answerOf, framed, GRPC_OK, RawClient } from './support/raw_client.ts';
import { FrameConnection } from './support/raw_frames.ts';
import {
  localCall,
  presented,
  type Presented,
  type RunningManager,
  runManager,
} from './support/running_manager.ts';

/** More than this after everything has been tried is a leak or a bound that does not hold, MB. */
const MAX_GROWTH_MB = 200;
/** A call that anybody may make, and its request. */
const ROOT_CERTIFICATE = '/skein.v1.Ca/GetRootCertificate';
const NOTHING = framed(Buffer.alloc(0));

let target: RunningManager;
let attackers: Readonly<Record<string, Presented>>;
let connection: RpcConnection;
let good: ManagerService;

beforeAll(async () => {
  target = await runManager();
  const trust = { kind: 'member', identity: new CurrentIdentity(target.own) } as const;
  connection = new RpcConnection(
    // Patient, because the attacks run in this process and delay its pings.
    { clock: systemClock, watchPeerHost: () => undefined },
    { target: { kind: 'tcp', address: target.address, trust } },
  );
  good = client<ManagerService>({ getState: { ...managerMethods.getState, timeoutMs: 60_000 } }, connection);
});

// A new worker each time, because a flood uses up its quota until the manager has closed those connections.
beforeEach(async () => {
  attackers = { stranger: {}, worker: presented(await target.join('worker')) };
});

afterAll(async () => {
  connection.close();
  await target.stop();
});

/** Calls without pause while the attack runs; answers what the attack did. Throws when a call fails. */
async function undisturbed<T>(attack: () => Promise<T>): Promise<T> {
  let isOver = false;
  const before = process.memoryUsage().rss;
  const outcome = attack().finally(() => {
    isOver = true;
  });
  let calls = 0;
  while (!isOver) {
    const { leader } = await good.getState(localCall());
    expect(leader).toBe(true);
    calls += 1;
  }
  const result = await outcome;
  expect(calls).toBeGreaterThan(0);
  expect((process.memoryUsage().rss - before) / 2 ** 20).toBeLessThan(MAX_GROWTH_MB);
  return result;
}

describe.each(['stranger', 'worker'])('sent by a %s', (who) => {
  const attacker = () => ({ port: target.port, presented: attackers[who] ?? {} });

  it('bytes that are not HTTP/2 end their own connection', async () => {
    const attacks = Object.entries(CONNECTION_ATTACKS);
    const outcomes = await undisturbed(() =>
      Promise.all(attacks.map(async ([name, attack]) => [name, await attack(attacker())])),
    );
    expect(outcomes).toEqual(attacks.map(([name]) => [name, 'cut']));
  });

  it('floods of frames disturb no other caller and take little memory', async () => {
    await undisturbed(() => flood(attacker()));
  });

  it('a call that is not gRPC gets a status, and the other calls of its connection continue', async () => {
    const attacks = Object.entries(CALL_ATTACKS);
    const { statuses, held } = await undisturbed(async () => {
      const client = new RawClient(target.port, attackers[who]);
      try {
        const begun = client.open(ROOT_CERTIFICATE);
        begun.write(NOTHING.subarray(0, 2));
        const found: unknown[][] = [];
        for (const [name, attack] of attacks) {
          found.push([name, await attack(client), (await client.call(ROOT_CERTIFICATE)).status]);
        }
        begun.end(NOTHING.subarray(2));
        return { statuses: found, held: (await answerOf(begun)).status };
      } finally {
        client.close();
      }
    });
    expect(statuses).toEqual(attacks.map(([name]) => [name, expect.any(Number), GRPC_OK]));
    expect(statuses.filter(([, status]) => status === GRPC_OK)).toEqual([]);
    expect(held).toBe(GRPC_OK);
  });

  it('a request that HTTP/2 forbids ends its own stream, and the other streams continue', async () => {
    // The HTTP/2 library of Node.js ends the caller's whole connection for a wrong length.
    const requests = Object.entries(MALFORMED_REQUESTS).filter(([name]) => !name.startsWith('a length'));
    const { fates, held } = await undisturbed(async () => {
      const frames = await FrameConnection.open(attacker());
      try {
        const begun = frames.begin();
        const found: unknown[][] = [];
        for (const [name, block] of requests) {
          const malformed = await frames.finish(frames.begin(block));
          found.push([name, malformed, await frames.finish(frames.begin())]);
        }
        return { fates: found, held: await frames.finish(begun) };
      } finally {
        frames.close();
      }
    });
    expect(fates).toEqual(requests.map(([name]) => [name, 'reset', 'answered']));
    expect(held).toBe('answered');
  });
});

it('messages in one-byte pieces stay within the quota of memory', async () => {
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const heap = () => {
    collect();
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  const before = heap();
  let after = 0;
  const attacker = { port: target.port, presented: attackers['worker'] ?? {} };
  const onSent = () => {
    after = heap();
  };
  await undisturbed(() => trickle(attacker, { streams: 250, frames: 200_000, onSent }));
  // 200 KB came. As objects they would take 26 MiB.
  expect(after - before).toBeLessThan(12);
});

it('idle connections of strangers do not keep a node from joining', async () => {
  const held: (RawClient | Socket)[] = [];
  try {
    for (let count = 0; count < 2 * MAX_STRANGER_CONNECTIONS; count += 1) {
      held.push(
        new RawClient(target.port),
        connectTcp(target.port, '127.0.0.1').on('error', () => undefined),
      );
    }
    const joined = await undisturbed(async () => {
      let identity: unknown;
      await expect
        .poll(
          () =>
            target.join('worker').then(
              (made) => (identity = made),
              () => undefined,
            ),
          { timeout: 60_000 },
        )
        .toBeDefined();
      return identity;
    });
    expect(joined).toMatchObject({ role: 'worker' });
  } finally {
    for (const each of held) {
      each instanceof RawClient ? each.close() : each.destroy();
    }
  }
});
