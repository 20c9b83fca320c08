// The calls on alerts, as the leader answers them. It checks and stores. Only a test sends by itself.
import { CHANNEL_NAME, CHANNEL_NAME_RULE } from '../../../shared/api/alerts.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { AlertReport, Channel, ChannelSpec } from '../../../shared/model/alert.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { AlertService, AlertStatus, MuteRequest, Outage } from '../../../shared/protocol/alerts.ts';
import type { Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { wardenOf } from '../../access/warden.ts';
import { readCertificates } from '../../certificates/bundle.ts';
import { nameTaken, notSupported } from '../../control/errors.ts';
import type { RaftNode } from '../../raft/api.ts';
import type { ReadView, Store } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { checkAddress } from './channels/address.ts';
import type { Send } from './channels/api.ts';
import { badChannel, channelFailed, noSuchChannel } from './errors.ts';
import { mutesAfter } from './mutes.ts';
import { outageReportOf } from './outage.ts';
import { withPastTimes } from './past_times.ts';
import {
  channelOf,
  channelsOf,
  channelViews,
  dropChannel,
  hasChannels,
  noteTry,
  putChannel,
  putWatch,
  watchOf,
} from './records.ts';

const MAX_CHANNELS = 20;

export interface AlertCallsDependencies {
  readonly store: Store;
  readonly raft: Pick<RaftNode, 'readBarrier'>;
  readonly send: Send;
}

export class AlertCalls implements AlertService {
  private readonly dependencies: AlertCallsDependencies;

  constructor(dependencies: AlertCallsDependencies) {
    this.dependencies = dependencies;
  }

  async getStatus({ signal }: CallContext): Promise<AlertStatus> {
    const { store, raft } = this.dependencies;
    await raft.readBarrier(signal);
    const { alerts, mutes } = withPastTimes(watchOf(store.view), store.timeOfDay());
    return {
      channels: channelViews(store.view),
      alerts: alerts.map(({ report }) => report),
      mutes,
    };
  }

  async addChannel(spec: ChannelSpec): Promise<void> {
    checkName(spec.name);
    checkAddress(spec);
    const rootPem = spec.rootPem === '' ? '' : readCertificates(spec.rootPem).join('');
    await this.dependencies.store.update((tx) => {
      const problem = managerUpgradeProblem(tx.managers(), 'alerts', '`skein alert add`');
      if (problem !== undefined) {
        throw notSupported(problem);
      }
      if (channelOf(tx, spec.name) !== undefined) {
        throw nameTaken(`channel ${spec.name} exists: run \`skein alert rm ${spec.name}\` first`);
      }
      if (channelsOf(tx).length >= MAX_CHANNELS) {
        throw badChannel(`a cluster has at most ${MAX_CHANNELS} channels: remove one first`);
      }
      // Nobody has heard of the alerts that began while only heartbeats existed.
      const isFirst = channelsOf(tx).every(({ type }) => type === 'heartbeat') && spec.type !== 'heartbeat';
      const watch = watchOf(tx);
      const untold = (isFirst ? watch.alerts : []).map(
        ({ report }) => ({ event: 'begin', at: tx.timeOfDay, report }) as const,
      );
      const unheard = spec.type === 'heartbeat' ? [] : watch.alerts.map(({ report }) => report.number);
      putChannel(tx, { ...spec, rootPem, delivered: watch.lastSerial, error: '', failingSince: 0, unheard });
      putWatch(tx, watch, untold);
    });
  }

  async removeChannel({ ref }: Reference): Promise<void> {
    await this.dependencies.store.update((tx) => dropChannel(tx, existing(tx, ref).name));
  }

  async testChannel({ ref }: Reference, { signal }: CallContext): Promise<void> {
    const { store, raft, send } = this.dependencies;
    await raft.readBarrier(signal);
    const channel = existing(store.view, ref);
    const letter = {
      event: 'test',
      at: store.timeOfDay(),
      report: testReport(channel, store.timeOfDay()),
      clusterId: clusterOf(store.view)?.id ?? '',
      serial: 0,
      missed: 0,
    } as const;
    const error = await send(channel, letter, signal).then(() => '', errorMessage);
    signal.throwIfAborted();
    await store.update((tx) => noteTry(tx, channel, error));
    if (error !== '') {
      throw channelFailed(`channel ${channel.name} fails: ${error}`);
    }
  }

  async mute(request: MuteRequest, { peer }: CallContext): Promise<void> {
    await this.dependencies.store.update((tx) => {
      const warden = wardenOf(tx, peer, tx.timeOfDay);
      const watch = watchOf(tx);
      putWatch(tx, { ...watch, mutes: mutesAfter(request, { view: tx, warden, now: tx.timeOfDay }) });
    });
  }

  async endOutage({ hostname, since, until, told }: Outage): Promise<void> {
    await this.dependencies.store.update((tx) => {
      const watch = watchOf(tx);
      if (hasChannels(tx) && since > watch.outageEndedAt) {
        const notice = { event: 'end', at: until, report: outageReportOf(hostname, since) } as const;
        putWatch(tx, { ...watch, outageEndedAt: Math.max(since, until) }, [notice]);
        const untold = told.length === 0 ? [] : channelsOf(tx).filter(({ name }) => !told.includes(name));
        for (const channel of untold.filter(({ type }) => type !== 'heartbeat')) {
          putChannel(tx, { ...channel, unheard: [...(channel.unheard ?? []), notice.report.number] });
        }
      }
    });
  }
}

function checkName(name: string): void {
  if (!CHANNEL_NAME.test(name)) {
    throw badChannel(CHANNEL_NAME_RULE);
  }
}

function existing(view: ReadView, name: string): Channel {
  checkName(name);
  const channel = channelOf(view, name);
  if (channel === undefined) {
    throw noSuchChannel(name);
  }
  return channel;
}

function testReport({ name }: Channel, now: number): AlertReport {
  return {
    number: 0,
    title: `channel ${name} works`,
    subject: { kind: 'channel', name },
    isCritical: false,
    since: now,
    findings: [],
    omitted: 0,
    services: [],
  };
}
