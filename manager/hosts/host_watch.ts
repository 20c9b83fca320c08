// Sends the probes that `survey.ts` plans, and reports the signs. It knows neither why a host is watched nor what
// follows from a sign.
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type Contact, type HostSign, Path, STEP_MS } from './path.ts';
import type { Probe, SendProbe } from './probe.ts';
import { countMisses, planProbes } from './survey.ts';

/** Hosts whose history is kept, watched or not: more than are ever watched at once. */
const MAX_REMEMBERED_HOSTS = 256;

export interface WatchTarget {
  readonly nodeId: Id;
  readonly address: string;
  /** Still called for a while after the host is no target any more. */
  readonly contact: () => Contact;
}

export interface HostWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Runs a callback after the event loop has read the network. */
  readonly defer: (callback: () => void) => void;
  readonly sendProbe: SendProbe;
  readonly targets: () => readonly WatchTarget[];
  /** Called at each step while there is a sign, so that a new leader learns of it too. Called once with `none` after it. */
  readonly onSign: (nodeId: Id, sign: HostSign) => void;
}

interface Watched {
  readonly path: Path;
  readonly probes: Probe[];
  target: WatchTarget;
  contact: Contact;
  sign: HostSign;
}

export class HostWatch {
  private readonly dependencies: HostWatchDependencies;
  private readonly hosts = new Map<Id, Watched>();
  private timer: Timer | undefined;

  constructor(dependencies: HostWatchDependencies) {
    this.dependencies = dependencies;
  }

  start(): void {
    this.stepAfter(STEP_MS);
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
    for (const host of this.hosts.values()) {
      cancelProbes(host);
    }
    this.hosts.clear();
  }

  /** Answers that came while this process stalled are read before the step. */
  private stepAfter(delayMs: number): void {
    const { clock, defer } = this.dependencies;
    this.timer = clock.after(delayMs, () => defer(() => this.step()));
  }

  private step(): void {
    if (this.timer === undefined) {
      return;
    }
    const now = this.dependencies.clock.monotonic();
    const hosts = this.watched();
    countMisses(hosts, now);
    for (const host of hosts) {
      this.report(host, now);
    }
    const { due, restMs } = planProbes(hosts, now);
    for (const host of due) {
      this.probe(host, now);
    }
    this.stepAfter(restMs);
  }

  /** The targets, and former ones with open probes. A dead leader is no target once it is doubted. */
  private watched(): readonly Watched[] {
    const watched = new Set(this.dependencies.targets().map((target) => this.hostOf(target)));
    for (const [nodeId, host] of this.hosts) {
      if (watched.has(host) || host.path.isOpen) {
        host.contact = host.target.contact();
        watched.add(host);
      } else if (this.hosts.size > MAX_REMEMBERED_HOSTS) {
        this.hosts.delete(nodeId);
      } else {
        host.path.forgetProof();
      }
    }
    return [...watched];
  }

  private hostOf(target: WatchTarget): Watched {
    const host = this.hosts.get(target.nodeId) ?? {
      path: new Path(),
      probes: [],
      target,
      contact: target.contact(),
      sign: 'none',
    };
    if (host.target.address !== target.address) {
      host.path.forgetProof();
    }
    host.target = target;
    this.hosts.set(target.nodeId, host);
    return host;
  }

  private probe(host: Watched, sentAt: number): void {
    const { clock, sendProbe } = this.dependencies;
    host.path.sent(sentAt);
    const probe = sendProbe(host.target.address, (result) => {
      const now = clock.monotonic();
      if (result === 'answered') {
        host.path.answered(now);
      } else {
        host.path.disprove(now);
      }
      this.report(host, now);
    });
    host.probes.push(probe);
  }

  private report(host: Watched, now: number): void {
    const { log, onSign } = this.dependencies;
    if (!host.path.isOpen) {
      cancelProbes(host);
    }
    const { nodeId, address } = host.target;
    const before = host.sign;
    host.sign = host.path.sign(now, host.contact);
    if (host.sign !== before && host.sign !== 'none') {
      log.warn({ node: nodeId, address, sign: host.sign }, 'a host does not answer probes');
    }
    if (host.sign !== 'none' || before !== 'none') {
      onSign(nodeId, host.sign);
    }
  }
}

function cancelProbes({ probes }: Watched): void {
  for (const probe of probes.splice(0)) {
    probe.cancel();
  }
}
