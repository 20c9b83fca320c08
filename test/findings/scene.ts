// For tests: a sound cluster of three nodes, with the leader's real list of findings and its alerts. The nodes' facts,
// and the channel, are in memory. Typed commands reach the real control API.
import { execFileSync } from 'node:child_process';
import { expect } from 'vitest';
import { skein } from '../../cli/test/fake_daemon.ts';
import { changeBackups } from '../../manager/data/backups/records.ts';
import type { Letter, Send } from '../../manager/watch/alerts/channels/api.ts';
import { channelFailed } from '../../manager/watch/alerts/errors.ts';
import { AlertCalls } from '../../manager/watch/alerts/service.ts';
import { AlertWatcher } from '../../manager/watch/alerts/watcher.ts';
import { FindingKeeper } from '../../manager/watch/findings/keeper.ts';
import type { FindingJson } from '../../shared/api/findings.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { NodeFacts } from '../../shared/doctor/facts.ts';
import { DAY_MS } from '../../shared/doctor/finding.ts';
import { silentLogger } from '../../shared/log.ts';
import type { Node } from '../../shared/model/node.ts';
import type { LoneImage } from '../../shared/protocol/images.ts';
import { checkUsage, DataScene } from '../loops/data_scene.ts';
import { CONTEXT } from '../loops/operated.ts';
import { taskSpec } from '../support/objects.ts';
import { soundFacts } from '../support/sound_facts.ts';

/** These show the cause, or act on a host. The row then says what happens there. */
const SHOWS_OR_IS_LOCAL = /^skein (doctor|info|pull|system|network check|swarm ca|\w+ (ls|ps|logs|status))\b/;

export class WatchedScene extends DataScene {
  /** What a node tells that a sound one does not, by its id. */
  readonly facts = new Map<string, (now: number) => Partial<NodeFacts>>();
  readonly letters: Letter[] = [];
  readonly deadChannels = new Set<string>();
  loneImages: readonly LoneImage[] = [];
  readonly findings = new FindingKeeper({
    store: this.store,
    clock: this.clock,
    volumes: this.volumes,
    loneImages: async () => this.loneImages,
    findImage: async () => ({ claims: [] }),
    askFacts: async (id) => ({ ...soundFacts(this.clock.now()), ...this.facts.get(id)?.(this.clock.now()) }),
  });
  private readonly send: Send = async ({ name }, letter) => {
    if (this.deadChannels.has(name)) {
      throw channelFailed('it is down');
    }
    if (name === 'phone' && letter !== undefined) {
      this.letters.push(letter);
    }
  };
  private readonly watcher = new AlertWatcher({
    store: this.store,
    clock: this.clock,
    log: silentLogger,
    send: this.send,
    findings: this.findings,
    logs: { async *subscribe() {} },
  });
  readonly alerts = new AlertCalls({
    store: this.store,
    raft: { readBarrier: async () => undefined },
    send: this.send,
  });

  override async start(): Promise<void> {
    await super.start(3);
    for (const id of ['n1', 'n2', 'n3']) {
      this.volumes.replace(id, []);
      await this.editNode(id, ({ certificate }) => ({
        certificate: { ...certificate, expiresAt: this.clock.now() + 90 * DAY_MS },
        proxy: { problem: '', thumbprint: '' },
      }));
    }
    await this.addChannel('phone');
    await this.watcher.start();
  }

  override async stop(): Promise<void> {
    await this.watcher.stop();
    await this.findings.stop();
    await super.stop();
  }

  addChannel(name: string): Promise<void> {
    return this.alerts.addChannel({ name, type: 'webhook', address: 'https://a.test/hook', rootPem: '' });
  }

  editNode(id: string, change: (node: Node) => Partial<Node>): Promise<void> {
    return this.store.update((tx) => {
      const node = tx.get('node', id) ?? expect.fail(`no node ${id}`);
      tx.update('node', { ...node, ...change(node) });
    });
  }

  makeManager(id: string, reachability: 'reachable' | 'unreachable' = 'reachable'): Promise<void> {
    return this.editNode(id, ({ spec }) => ({
      role: 'manager',
      spec: { ...spec, desiredRole: 'manager' },
      managerStatus: {
        raftId: Number(id.slice(1)),
        address: `${id}:2377`,
        leader: id === 'n1',
        reachability,
      },
    }));
  }

  /** Types the advised command. The scene has no hosts, so the shell only parses a command that is not skein's. */
  async follow({ Command }: FindingJson): Promise<void> {
    execFileSync('sh', ['-n', '-c', Command]);
    for (const line of Command.split(/; | && /).filter((one) => one.startsWith('skein '))) {
      const words = line.split(' ').slice(1);
      if (line.endsWith(' --help')) {
        expect((await skein(words)).stdout).toContain('Usage:');
      } else if (SHOWS_OR_IS_LOCAL.test(line)) {
        await checkUsage(line.endsWith(' prune') ? [...words, '--force'] : words);
      } else {
        await this.type(line.replace('LESS', '1g'));
      }
    }
  }

  protected override async call(command: string, words: readonly string[]): Promise<unknown> {
    const last = words.at(-1) ?? '';
    switch (command) {
      case 'node demote':
        return this.editNode(last, ({ spec }) => ({ spec: { ...spec, desiredRole: 'worker' } }));
      case 'node promote':
        return Promise.all(words.map((id) => this.makeManager(id)));
      case 'service rollback':
        return this.api.updateService(
          {
            ref: last,
            version: this.service(last).meta.version,
            spec: this.service(last).spec,
            rollback: 'previous',
          },
          CONTEXT,
        );
      case 'service promote':
        return this.api.promoteService({ ref: last }, CONTEXT);
      case 'service update':
        return this.update(last, words) ?? super.call(command, words);
      case 'stack rm':
        return this.store.update((tx) => {
          for (const { id, spec } of [...tx.all('config')]) {
            if (spec.labels[STACK_LABEL] === last) {
              tx.remove('config', id);
            }
          }
        });
      case 'access rm':
        return this.store.update((tx) => tx.remove('access', `id${last}`));
      case 'alert test':
        // The person has mended the channel's server first.
        this.deadChannels.delete(last);
        return this.alerts.testChannel({ ref: last }, CONTEXT);
      case 'backup resume':
        return changeBackups(this.store, { kind: 'resume' }, 'series');
      default:
        return super.call(command, words);
    }
  }

  /** Undefined for the flags that `DataScene` knows. */
  private update(name: string, words: readonly string[]): Promise<void> | undefined {
    const { task, labels } = this.service(name).spec;
    const [flag = '', value = ''] = words.filter((word) => word !== '--detach');
    const [key = '', text = ''] = value.split('=');
    switch (flag) {
      case '--force':
        return this.change(name, { task: { ...task, forceUpdate: task.forceUpdate + 1 } });
      case '--label-add':
        return this.change(name, { labels: { ...labels, [key]: text } });
      case '--domain-rm':
        return this.change(name, { labels: {} });
      case '--reserve-memory':
        return this.change(name, { task: taskSpec() });
      default:
        return undefined;
    }
  }
}
