// Carries out a plan: packages for new hosts, upgrades one at a time, then the entries into the swarm. It keeps no record,
// because the next run plans from what the hosts say.
import { restoreLostData, restoreState } from '../backup/restore_steps.ts';
import type { Client } from '../client/client.ts';
import type { Swarm } from '../client/types.ts';
import type { Context } from '../context.ts';
import { CliError, messageOf } from '../errors.ts';
import { fetchUnlockKey } from '../swarm/unlock_instructions.ts';
import { withPort } from './address.ts';
import { onEach, onHost } from './each_host.ts';
import { askDaemon, askNodes } from './examine.ts';
import { installPackage } from './package_file.ts';
import type { Host } from './paths.ts';
import { isUpgrade, type Plan, upgradeBlockers, upgradeOrder } from './plan.ts';

/** For a daemon to start, or a node to be ready. A manager may have a long log to read. */
const WAIT_LIMIT_MS = 180_000;
const POLL_MS = 200;

interface Run {
  readonly context: Context;
  readonly plan: Plan;
  readonly hosts: readonly Host[];
  /** The API of a manager, or of the host that becomes the first. */
  readonly guide: Client;
  /** The request that makes the swarm from a backup. */
  readonly restore: object | undefined;
}

export async function applyPlan(run: Run): Promise<void> {
  const newcomers = run.hosts.filter(({ entry }) => entry !== 'member');
  await onEach(newcomers, (host) => install(run, host));
  await upgradeMembers(run);
  const atGuide = { ...run.context, api: run.guide };
  const founder = run.hosts.find(({ entry }) => entry === 'init');
  const backup =
    run.restore &&
    (await restoreState(atGuide, { ...run.restore, ...(founder && addressesOf(run, founder)) }));
  // Managers stand first. Raft takes one new member at a time, and sshd allows a connection only ten sessions.
  for (const host of newcomers) {
    await onHost(host, () => enter(run, host));
  }
  if (backup !== undefined) {
    await restoreLostData(atGuide, { Backup: backup });
  }
}

async function install(run: Run, host: Host): Promise<void> {
  if (host.install !== undefined) {
    say(run, host, `${isUpgrade(host) ? 'upgrading to' : 'installing'} ${host.install.version}`);
    for (const warning of await installPackage(host.login, host.install)) {
      run.context.stderr.write(`WARNING: ${host.name}: ${warning}\n`);
    }
    await patiently(run, () => askDaemon(host.login.api));
  }
}

/** Chooses anew after each host, because another manager may lead by then. */
async function upgradeMembers(run: Run): Promise<void> {
  let waiting = run.hosts.filter(isUpgrade);
  while (waiting.length > 0) {
    const nodes = await patiently(run, async () => {
      const found = await askNodes(run.guide);
      const [blocker] = upgradeBlockers(run.hosts, found);
      if (blocker !== undefined) {
        throw new CliError(blocker);
      }
      return found;
    });
    const ordered = upgradeOrder(waiting, nodes);
    await onEach(ordered.slice(0, 1), (host) => upgrade(run, host));
    waiting = ordered.slice(1);
  }
}

async function upgrade(run: Run, host: Host): Promise<void> {
  const { Spec } = await run.guide.get<Swarm>('/swarm');
  const locks = host.role === 'manager' && Spec.EncryptionConfig?.AutoLockManagers === true;
  const unlockKey = locks ? await fetchUnlockKey(run.guide) : undefined;
  await install(run, host);
  await untilReady(run, host, unlockKey);
}

function addressesOf({ plan: { listenPort } }: Run, host: Host) {
  return {
    ListenAddr: withPort(host.address.includes(':') ? '::' : '0.0.0.0', listenPort),
    AdvertiseAddr: withPort(host.address, listenPort),
  };
}

async function enter(run: Run, host: Host): Promise<void> {
  const { dataPathPort } = run.plan;
  const addresses = addressesOf(run, host);
  if (host.entry === 'init' && run.restore === undefined) {
    say(run, host, 'making the swarm');
    await host.login.api.post('/swarm/init', { body: { ...addresses, DataPathPort: dataPathPort } });
  } else if (host.entry === 'join') {
    say(run, host, `joining as a ${host.role}`);
    const { JoinTokens } = await run.guide.get<Swarm>('/swarm');
    const nodes = await askNodes(run.guide);
    await host.login.api.post('/swarm/join', {
      body: {
        ...addresses,
        JoinToken: host.role === 'manager' ? JoinTokens.Manager : JoinTokens.Worker,
        RemoteAddrs: nodes
          .filter(({ isWell }) => isWell)
          .flatMap(({ managerAddress }) => managerAddress ?? []),
      },
    });
  }
  await untilReady(run, host);
}

/** A node stays Ready through a short restart. Only its version shows that the managers have heard from the new daemon. */
async function untilReady(run: Run, host: Host, unlockKey?: string): Promise<void> {
  await patiently(run, async () => {
    const { state, error, nodeId, version, cluster } = await askDaemon(host.login.api);
    if (state === 'locked' && unlockKey !== undefined) {
      await host.login.api.post('/swarm/unlock', { body: { UnlockKey: unlockKey } });
    }
    const nodes = host.role === 'manager' ? cluster?.nodes : await askNodes(run.guide);
    const node = nodes?.find(({ id }) => id === nodeId);
    if (state !== 'active' || node?.isWell !== true || node.version !== version) {
      throw new CliError(error || 'the node is not ready: see journalctl -u skeind there');
    }
  });
  say(run, host, 'ready');
}

/** Repeats the work until it succeeds. */
async function patiently<T>({ context }: Run, work: () => Promise<T>): Promise<T> {
  const end = context.now() + WAIT_LIMIT_MS;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (context.now() >= end) {
        throw new CliError(`after ${WAIT_LIMIT_MS / 1_000} s: ${messageOf(error)}`, { cause: error });
      }
    }
    await context.sleep(POLL_MS, new AbortController().signal);
  }
}

function say({ context }: Run, { name }: Host, text: string): void {
  context.stdout.write(`${name}: ${text}\n`);
}
