// Starts and stops a manager. It may start a new cluster, restore one from a backup, join one, or continue after a
// restart. `running_manager.ts` lists its parts.
import { mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { endsWithin, withTimeLimit } from '../shared/async/time_limit.ts';
import type { Clock } from '../shared/clock.ts';
import { SkeinError } from '../shared/errors.ts';
import { newId, newRaftId } from '../shared/ids.ts';
import { loadIdentity, saveIdentity } from '../shared/identity/files.ts';
import type { Identity } from '../shared/identity/identity.ts';
import { Sealing } from '../shared/identity/sealing.ts';
import type { Startable } from '../shared/lifecycle.ts';
import type { ManagerConfig } from '../shared/protocol/manager_process.ts';
import { client } from '../shared/rpc/client.ts';
import { raftMembershipMethods } from '../shared/wire/methods/raft_membership.ts';
import { createIngressNetwork } from './allocator/ingress_network.ts';
import { readBackup, replaceManagers, seedRaft } from './data/backups/restore.ts';
import { createCluster, firstManager, type NewCluster } from './ca/bootstrap.ts';
import { certifyOneself, needsOwnCertificate } from './ca/own_certificate.ts';
import { managerBehind } from './raft/errors.ts';
import { type MemberFile, readMember, writeMember } from './raft/member_file.ts';
import { requireFreeDisk } from './free_disk.ts';
import { hostAndPort } from '../shared/rpc/host_and_port.ts';
import { localContext, type ManagerDependencies, RunningManager } from './running_manager.ts';

/** The first manager of a cluster leads at once, so this is ample. */
const BOOTSTRAP_TIMEOUT_MS = 20_000;
/** The leader first probes this manager, then adds it, and may send it a snapshot. */
const JOIN_TIMEOUT_MS = 30_000;
/** Raft has no event for "log replayed", so this polls. */
const READ_LOOK_MS = 20;

export class Manager implements Startable {
  private readonly dependencies: ManagerDependencies;
  private readonly config: ManagerConfig;
  private running: RunningManager | undefined;

  constructor(dependencies: ManagerDependencies, config: ManagerConfig) {
    this.dependencies = dependencies;
    this.config = config;
  }

  get nodeId(): string {
    return this.running?.identity.get().nodeId ?? '';
  }

  async start(): Promise<void> {
    const { start } = this.config;
    await mkdir(dirname(this.config.socket), { recursive: true, mode: 0o711 });
    if (start.kind === 'bootstrap') {
      await this.found(start);
    } else if (start.kind === 'restore') {
      await this.restore(start);
    } else {
      const identity = await loadIdentity(this.config.certificates, this.dependencies.clock.now(), {
        allowExpired: true,
        lock: this.lock(),
      });
      await this.enter(identity);
    }
  }

  async stop(): Promise<void> {
    const { running } = this;
    this.running = undefined;
    if (running === undefined) {
      return;
    }
    running.hosts?.stop();
    await running.outages.stop();
    // Hand leadership over first, so that the other managers do not have to wait for a time-out.
    await running.raft?.stop();
    await running.leadership?.set(false);
    await Promise.all([running.cluster.stop(), running.local.stop()]);
    await running.history.stop();
    await running.watcher.stop();
    await running.keeper.stop();
    running.metrics.stop();
    running.peers.close();
  }

  private lock(): Sealing | undefined {
    const { lockKey } = this.config;
    return lockKey === undefined
      ? undefined
      : new Sealing(Buffer.from(lockKey, 'base64'), this.dependencies.random);
  }

  private async found(start: Extract<ManagerConfig['start'], { kind: 'bootstrap' }>): Promise<void> {
    const { clock, random } = this.dependencies;
    const created = await createCluster(
      { clock, random },
      {
        address: hostOf(this.config.advertiseAddress),
        settings: start.settings,
        availability: start.availability,
        ...(start.description !== undefined && { description: start.description }),
        defaultAddressPool: start.defaultAddressPool,
        subnetSize: start.subnetSize,
        dataPathPort: start.dataPathPort,
      },
    );
    await rm(this.config.directory, { recursive: true, force: true });
    const running = this.build(created.identity);
    await running.cluster.start();
    await saveIdentity(this.config.certificates, created.identity);
    const member = { raftId: newRaftId(random), members: [] };
    await writeMember(this.config.directory, member);
    await running.startRaft(member, 'bootstrap');
    await this.commitFirst(running, created);
    await running.keeper.start();
    await running.local.start();
  }

  /** Starts a cluster from a backup. The whole file is read before anything is written. */
  private async restore(start: Extract<ManagerConfig['start'], { kind: 'restore' }>): Promise<void> {
    const { clock, random } = this.dependencies;
    const { directory, certificates, advertiseAddress } = this.config;
    await requireFreeDisk(dirname(directory));
    const restored = await readBackup(start.file, start.secret);
    const place = { address: hostOf(advertiseAddress), availability: start.availability };
    const { node, identity } = await firstManager(restored.cluster, place, { clock, random });
    await rm(directory, { recursive: true, force: true });
    const running = this.build(identity);
    await running.cluster.start();
    await saveIdentity(certificates, identity);
    const member = { raftId: newRaftId(random), members: [] };
    await writeMember(directory, member);
    const self = { raftId: member.raftId, nodeId: identity.nodeId, address: advertiseAddress };
    await seedRaft({ random }, { directory, lock: this.lock(), member: self }, restored);
    await running.startRaft(member, start.kind);
    await waitToLead(this.dependencies.clock, running);
    await replaceManagers(running.store, node, start.loss);
    await running.endRestore();
    await running.keeper.start();
    await running.local.start();
  }

  /** Joins under a new raft id, or continues under the one on disk. */
  private async enter(identity: Identity): Promise<void> {
    const { start } = this.config;
    const running = this.build(identity);
    await running.cluster.start();
    let member = await readMember(this.config.directory);
    if (member === undefined) {
      const managers = start.kind === 'join' || start.kind === 'restart' ? start.managers : [];
      member = await this.join(running, managers);
      await writeMember(this.config.directory, member);
    }
    const { isBehind, ...sound } = member;
    if (isBehind && start.kind !== 'force-new-cluster') {
      throw managerBehind(identity.nodeId);
    }
    await running.startRaft(sound, start.kind);
    if (isBehind) {
      // The forced cluster has begun with this log, under a fresh raft id.
      await writeMember(this.config.directory, sound);
    }
    await this.renewExpired(running);
    await running.keeper.start();
    await running.local.start();
  }

  private async renewExpired(running: RunningManager): Promise<void> {
    const { clock, random, log } = this.dependencies;
    const held = running.identity.get();
    if (!needsOwnCertificate(held, clock.now())) {
      return;
    }
    // The newest entry may be the demotion of this node, so wait until all are applied. The daemon ends a manager
    // that reads for too long.
    while (this.running === running && !hasRead(running)) {
      await clock.sleep(READ_LOOK_MS);
    }
    let own: Identity | undefined;
    try {
      own = await certifyOneself(running.store.view, held, clock.now(), { clock, random });
    } catch (error) {
      if (!(error instanceof SkeinError && error.code === 'signer-failed')) {
        throw error;
      }
      log.warn(
        { error: error.message },
        'the certificate has expired: restart skeind when the external CA signs',
      );
      return;
    }
    if (own === undefined) {
      log.warn(
        {},
        'the certificate has expired, and the store does not list this node as a manager: no new certificate',
      );
      return;
    }
    await saveIdentity(this.config.certificates, own, running.keeper.lock);
    running.identity.set(own);
    log.warn({}, 'the certificate had expired: this manager issued itself a new one');
  }

  private build(identity: Identity): RunningManager {
    const running = new RunningManager(this.dependencies, this.config, identity, this.lock());
    this.running = running;
    return running;
  }

  private async join(running: RunningManager, managers: readonly string[]): Promise<MemberFile> {
    const { clock, random } = this.dependencies;
    const address = this.config.advertiseAddress;
    // A manager that joins again still has its own address on the list, but cannot admit itself.
    const others = managers.filter((candidate) => candidate !== address);
    const failures: unknown[] = [];
    const admitted = await withTimeLimit(
      { clock, limitMs: JOIN_TIMEOUT_MS, late: joinTimeout },
      async (signal) => {
        for (const other of others) {
          try {
            const remote = client(raftMembershipMethods, running.peers.get(other, ''));
            running.joinAttempt = newId(random);
            const request = {
              address,
              attempt: running.joinAttempt,
              readsCompactLog: true,
              keepsHomes: true,
              keepsMarks: true,
            };
            return await remote.join(request, localContext(signal));
          } catch (error) {
            failures.push(error);
          }
        }
        return undefined;
      },
    );
    if (admitted === undefined) {
      throw (
        failures[0] ??
        new SkeinError('unavailable', 'no-managers', 'no manager of the cluster is known to this node')
      );
    }
    return { raftId: admitted.raftId, members: admitted.members };
  }

  /** Writes the first entry: the cluster, this node, and the ingress network. */
  private async commitFirst(running: RunningManager, created: NewCluster): Promise<void> {
    await waitToLead(this.dependencies.clock, running);
    await running.store.update((tx) => {
      tx.create('cluster', created.cluster);
      tx.create('node', created.node);
      createIngressNetwork(tx, this.dependencies.random);
    });
  }
}

/** True when every entry that this disk knows to be committed is applied. */
function hasRead({ raft }: RunningManager): boolean {
  const status = raft?.status();
  return status !== undefined && status.applied >= status.committed;
}

async function waitToLead(clock: Clock, running: RunningManager): Promise<void> {
  let unsubscribe: (() => void) | undefined;
  const leads = new Promise<void>((resolve) => {
    unsubscribe = running.raft?.onLeadership(({ leader }) => {
      if (leader) {
        resolve();
      }
    });
    if (running.leader) {
      resolve();
    }
  });
  const isInTime = await endsWithin(clock, BOOTSTRAP_TIMEOUT_MS, leads);
  unsubscribe?.();
  if (!isInTime) {
    throw new SkeinError('timeout', 'no-leader', 'the first manager did not become leader in time');
  }
}

function joinTimeout(): SkeinError {
  return new SkeinError(
    'timeout',
    'join-timeout',
    `no manager of the cluster admitted this one within ${JOIN_TIMEOUT_MS / 1000} s`,
  );
}

function hostOf(address: string): string {
  return hostAndPort(address).host;
}
