// The calls on alerts, which the leader answers. No answer has the address of a channel.
import type { AlertReport, ChannelKind, ChannelSpec, Mute, Subject } from '../model/alert.ts';
import type { Reference } from './control.ts';
import type { CallContext } from './peer.ts';

export interface ChannelView {
  readonly name: string;
  readonly type: ChannelKind;
  /** Messages that it has not taken yet. */
  readonly waiting: number;
  /** Why the last try has failed. Empty if it has not. */
  readonly error: string;
  readonly failingSince: number;
}

export interface AlertStatus {
  readonly channels: readonly ChannelView[];
  /** Those that were told and are not over. */
  readonly alerts: readonly AlertReport[];
  readonly mutes: readonly Mute[];
}

export interface MuteRequest {
  readonly subject: Subject;
  /** 0 ends the mute, and for the whole cluster all that have an end. `NEVER_ENDS` asks for one without an end. */
  readonly forMs: number;
}

/** A time without a leader, of which a manager has told the channels by itself. */
export interface Outage {
  readonly hostname: string;
  readonly since: number;
  readonly until: number;
  /** Names of the channels that were told of it. Empty if a manager of 1.2.0 reports. */
  readonly told: readonly string[];
}

export interface AlertService {
  getStatus(context: CallContext): Promise<AlertStatus>;
  addChannel(spec: ChannelSpec, context: CallContext): Promise<void>;
  removeChannel(request: Reference, context: CallContext): Promise<void>;
  /** Sends one message at once. @throws SkeinError `channel-failed` with the reason */
  testChannel(request: Reference, context: CallContext): Promise<void>;
  mute(request: MuteRequest, context: CallContext): Promise<void>;
  /** The leader tells the channels that it is over. Reports of one outage give one message. */
  endOutage(outage: Outage, context: CallContext): Promise<void>;
}
