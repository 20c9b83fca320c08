// Codecs of the stream between an agent and the leader; assignments have a file of their own.
import type { NodeMark } from '../../model/volumes/mark.ts';
import type { NodeVolume } from '../../model/volumes/node_volumes.ts';
import type { AgentMessage, DispatcherMessage } from '../../protocol/dispatcher.ts';
import { decodeAssignments, encodeAssignments } from './assignment.ts';
import { decodeClaims, decodeRefusal, encodeClaims } from '../objects/address_claim.ts';
import { decodeManager, encodeManager } from './channels.ts';
import {
  decodeDuration,
  decodeTime,
  encodeDuration,
  encodeTime,
  integer,
  malformed,
  nonEmpty,
  required,
} from '../fields.ts';
import type { AgentMessage__Output } from '../generated/skein/v1/AgentMessage.ts';
import type { DispatcherMessage__Output } from '../generated/skein/v1/DispatcherMessage.ts';
import type { NodeVolume__Output } from '../generated/skein/v1/NodeVolume.ts';
import type { Register__Output } from '../generated/skein/v1/Register.ts';
import type { SessionInfo__Output } from '../generated/skein/v1/SessionInfo.ts';
import type { StatusReport__Output } from '../generated/skein/v1/StatusReport.ts';
import type { NodeVolumes__Output } from '../generated/skein/v1/NodeVolumes.ts';
import { decodeMarkOrder, decodeNodeMark, encodeMarkOrder, encodeNodeMark } from '../objects/mark.ts';
import { messages } from '../messages.ts';
import { decodeNodeEncryption, encodeNodeEncryption } from '../objects/network_keys.ts';
import {
  decodeNodeDescription,
  decodeNodeProxy,
  encodeNodeDescription,
  encodeNodeProxy,
  nodeAvailability,
  nodeRole,
} from '../objects/node.ts';
import type { Encoded } from '../schema.ts';
import { bytesCodec } from '../schema.ts';
import { decodeTaskStatus, encodeTaskStatus } from '../objects/task.ts';
import { storageCodec } from '../objects/volume.ts';

type FromAgent<Kind> = Extract<AgentMessage, { readonly kind: Kind }>;
type FromDispatcher<Kind> = Extract<DispatcherMessage, { readonly kind: Kind }>;

const NOTHING_OF_AGENT: Encoded<AgentMessage__Output> = {
  register: undefined,
  heartbeat: undefined,
  describe: undefined,
  status: undefined,
  viewsApplied: undefined,
  resync: undefined,
  leaving: undefined,
  encryption: undefined,
  farewell: undefined,
  attachments: undefined,
  volumes: undefined,
  path: undefined,
  proxy: undefined,
  released: undefined,
};

function encodeAgentMessage(message: AgentMessage): Encoded<AgentMessage__Output> {
  switch (message.kind) {
    case 'register':
      return { ...NOTHING_OF_AGENT, register: encodeRegister(message) };
    case 'heartbeat':
      return { ...NOTHING_OF_AGENT, heartbeat: {} };
    case 'describe':
      return {
        ...NOTHING_OF_AGENT,
        describe: { description: encodeNodeDescription(message.description) },
      };
    case 'status':
      return { ...NOTHING_OF_AGENT, status: encodeStatus(message) };
    case 'views-applied':
      return {
        ...NOTHING_OF_AGENT,
        viewsApplied: {
          views: message.views.map(({ networkId, version }) => ({ networkId, version })),
        },
      };
    case 'resync':
      return { ...NOTHING_OF_AGENT, resync: {} };
    case 'leaving':
      return { ...NOTHING_OF_AGENT, leaving: {} };
    case 'encryption':
      return { ...NOTHING_OF_AGENT, encryption: encodeNodeEncryption(message.encryption) };
    case 'farewell':
      return { ...NOTHING_OF_AGENT, farewell: {} };
    case 'path':
      return { ...NOTHING_OF_AGENT, path: { isEmptyFolder: false, ...message.finding } };
    case 'proxy':
      return {
        ...NOTHING_OF_AGENT,
        proxy: { proxy: message.proxy && encodeNodeProxy(message.proxy), tokens: message.tokens ?? [] },
      };
    case 'released':
      return { ...NOTHING_OF_AGENT, released: { taskIds: message.taskIds } };
    case 'address-claims':
      return { ...NOTHING_OF_AGENT, attachments: encodeClaims(message) };
    case 'volumes':
      return { ...NOTHING_OF_AGENT, volumes: encodeVolumes(message.volumes, message.removed, message.marks) };
  }
}

function decodeAgentMessage(wire: AgentMessage__Output): AgentMessage {
  const { variant } = wire;
  if (variant === undefined) {
    throw malformed('AgentMessage.variant', 'is missing');
  }
  switch (variant) {
    case 'register':
      return decodeRegister(required(wire.register, 'AgentMessage.register'));
    case 'heartbeat':
      return { kind: 'heartbeat' };
    case 'describe': {
      const description = required(wire.describe?.description, 'Describe.description');
      return { kind: 'describe', description: decodeNodeDescription(description) };
    }
    case 'status':
      return decodeStatus(required(wire.status, 'AgentMessage.status'));
    case 'viewsApplied': {
      const { views } = required(wire.viewsApplied, 'AgentMessage.views_applied');
      return {
        kind: 'views-applied',
        views: views.map(({ networkId, version }) => ({
          networkId: nonEmpty(networkId, 'AppliedView.network_id'),
          version: integer(version, 'AppliedView.version'),
        })),
      };
    }
    case 'resync':
      return { kind: 'resync' };
    case 'leaving':
      return { kind: 'leaving' };
    case 'encryption': {
      const encryption = required(wire.encryption, 'AgentMessage.encryption');
      return { kind: 'encryption', encryption: decodeNodeEncryption(encryption) };
    }
    case 'farewell':
      return { kind: 'farewell' };
    case 'path': {
      const { path, exists, dataId, isEmptyFolder } = required(wire.path, 'AgentMessage.path');
      return { kind: 'path', finding: { path, exists, dataId, ...(isEmptyFolder && { isEmptyFolder }) } };
    }
    case 'proxy': {
      const { proxy, tokens } = required(wire.proxy, 'AgentMessage.proxy');
      return {
        kind: 'proxy',
        ...(proxy && { proxy: decodeNodeProxy(proxy) }),
        ...(tokens.length > 0 && { tokens }),
      };
    }
    case 'released':
      return { kind: 'released', taskIds: required(wire.released, 'AgentMessage.released').taskIds };
    case 'attachments':
      return decodeClaims(required(wire.attachments, 'AgentMessage.attachments'));
    case 'volumes': {
      const told = required(wire.volumes, 'AgentMessage.volumes');
      return { kind: 'volumes', ...decodeVolumes(told), removed: told.removed };
    }
  }
}

function encodeRegister(message: FromAgent<'register'>): Encoded<Register__Output> {
  return {
    description: encodeNodeDescription(message.description),
    vtepAddress: message.vtepAddress,
    address: message.address,
    takesRevisions: message.takesRevisions,
    takesChannels: message.takesChannels === true,
    takesRareAnswers: message.takesRareAnswers === true,
    heldViews: message.heldViews ?? [],
    volumes: message.volumes && encodeVolumes(message.volumes, [], message.marks),
  };
}

function decodeRegister(wire: Register__Output): AgentMessage {
  return {
    kind: 'register',
    description: decodeNodeDescription(required(wire.description, 'Register.description')),
    vtepAddress: wire.vtepAddress,
    address: wire.address,
    takesRevisions: wire.takesRevisions,
    ...(wire.takesChannels && { takesChannels: true }),
    ...(wire.takesRareAnswers && { takesRareAnswers: true }),
    ...(wire.heldViews.length > 0 && {
      heldViews: wire.heldViews.map(({ networkId, digest }) => ({ networkId, digest })),
    }),
    ...(wire.volumes && decodeVolumes(wire.volumes)),
  };
}

function encodeVolumes(
  volumes: readonly NodeVolume[],
  removed: readonly string[],
  marks: readonly NodeMark[] | undefined,
): Encoded<NodeVolumes__Output> {
  return {
    volumes: volumes.map(encodeVolume),
    removed,
    marks: marks && { marks: marks.map(encodeNodeMark) },
  };
}

function decodeVolumes({
  volumes,
  marks,
}: NodeVolumes__Output): Pick<FromAgent<'volumes'>, 'volumes' | 'marks'> {
  return { volumes: volumes.map(decodeVolume), ...(marks && { marks: marks.marks.map(decodeNodeMark) }) };
}

function encodeVolume(volume: NodeVolume): Encoded<NodeVolume__Output> {
  const { name, createdAt, usedAt, storage, isDatabase, server, unlisted, plugin } = volume;
  return {
    isDatabase,
    server,
    plugin,
    hasFiles: volume.hasFiles,
    optionsDigest: volume.optionsDigest,
    name,
    createdAtUs: encodeTime(createdAt),
    usedAtUs: encodeTime(usedAt),
    storage: storageCodec.encode(storage ?? 'local'),
    unlisted,
  };
}

function decodeVolume(wire: NodeVolume__Output): NodeVolume {
  const storage = storageCodec.decode(wire.storage, 'NodeVolume.storage');
  return {
    name: nonEmpty(wire.name, 'NodeVolume.name'),
    createdAt: decodeTime(wire.createdAtUs, 'NodeVolume.created_at'),
    usedAt: decodeTime(wire.usedAtUs, 'NodeVolume.used_at'),
    ...(storage !== 'local' && { storage }),
    ...(wire.plugin !== undefined && { plugin: wire.plugin }),
    ...(wire.isDatabase !== undefined && { isDatabase: wire.isDatabase }),
    ...(wire.hasFiles !== undefined && { hasFiles: wire.hasFiles }),
    ...(wire.optionsDigest !== undefined && { optionsDigest: wire.optionsDigest }),
    ...(wire.server !== undefined && { server: wire.server }),
    ...(wire.unlisted && { unlisted: { taskId: wire.unlisted.taskId, target: wire.unlisted.target } }),
  };
}

function encodeStatus(message: FromAgent<'status'>): Encoded<StatusReport__Output> {
  return {
    sequence: message.sequence,
    updates: message.updates.map(({ taskId, status }) => ({ taskId, status: encodeTaskStatus(status) })),
  };
}

function decodeStatus(wire: StatusReport__Output): AgentMessage {
  return {
    kind: 'status',
    sequence: integer(wire.sequence, 'StatusReport.sequence'),
    updates: wire.updates.map(({ taskId, status }) => ({
      taskId: nonEmpty(taskId, 'StatusUpdate.task_id'),
      status: decodeTaskStatus(required(status, 'StatusUpdate.status')),
    })),
  };
}

const NOTHING_OF_DISPATCHER: Encoded<DispatcherMessage__Output> = {
  registered: undefined,
  heartbeat: undefined,
  session: undefined,
  assignments: undefined,
  drained: undefined,
  statusAck: undefined,
  attachmentsRefused: undefined,
  openChannel: undefined,
  findPath: undefined,
  markData: undefined,
};

function encodeDispatcherMessage(message: DispatcherMessage): Encoded<DispatcherMessage__Output> {
  switch (message.kind) {
    case 'registered': {
      const heartbeatPeriodNs = encodeDuration(message.heartbeatPeriodMs);
      const { sessionId, takesVolumes, seenAddress = '' } = message;
      return {
        ...NOTHING_OF_DISPATCHER,
        registered: { sessionId, heartbeatPeriodNs, takesVolumes, seenAddress },
      };
    }
    case 'heartbeat': {
      const heartbeatPeriodNs = encodeDuration(message.heartbeatPeriodMs);
      return {
        ...NOTHING_OF_DISPATCHER,
        heartbeat: { heartbeatPeriodNs, unanswered: message.unanswered ?? 0 },
      };
    }
    case 'session':
      return { ...NOTHING_OF_DISPATCHER, session: encodeSession(message) };
    case 'assignments':
      return { ...NOTHING_OF_DISPATCHER, assignments: encodeAssignments(message) };
    case 'drained':
      return { ...NOTHING_OF_DISPATCHER, drained: { taskIds: message.taskIds } };
    case 'find-path':
      return { ...NOTHING_OF_DISPATCHER, findPath: { path: message.path } };
    case 'mark-data':
      return { ...NOTHING_OF_DISPATCHER, markData: { orders: message.orders.map(encodeMarkOrder) } };
    case 'status-ack':
      return { ...NOTHING_OF_DISPATCHER, statusAck: { sequence: message.sequence } };
    case 'claims-refused':
      return { ...NOTHING_OF_DISPATCHER, attachmentsRefused: { refusals: message.refusals } };
    case 'open-channel': {
      const { channelId, manager } = message;
      return { ...NOTHING_OF_DISPATCHER, openChannel: { channelId, manager: encodeManager(manager) } };
    }
  }
}

function decodeDispatcherMessage(wire: DispatcherMessage__Output): DispatcherMessage {
  const { variant } = wire;
  if (variant === undefined) {
    throw malformed('DispatcherMessage.variant', 'is missing');
  }
  switch (variant) {
    case 'registered': {
      const { sessionId, heartbeatPeriodNs, takesVolumes, seenAddress } = required(
        wire.registered,
        'DispatcherMessage.registered',
      );
      return {
        kind: 'registered',
        sessionId: nonEmpty(sessionId, 'Registered.session_id'),
        heartbeatPeriodMs: decodeDuration(heartbeatPeriodNs),
        takesVolumes,
        ...(seenAddress !== '' && { seenAddress }),
      };
    }
    case 'heartbeat': {
      const { heartbeatPeriodNs, unanswered } = required(wire.heartbeat, 'DispatcherMessage.heartbeat');
      const heartbeatPeriodMs = decodeDuration(heartbeatPeriodNs);
      return { kind: 'heartbeat', heartbeatPeriodMs, ...(unanswered > 0 && { unanswered }) };
    }
    case 'session':
      return decodeSession(required(wire.session, 'DispatcherMessage.session'));
    case 'assignments':
      return decodeAssignments(required(wire.assignments, 'DispatcherMessage.assignments'));
    case 'drained':
      return { kind: 'drained', taskIds: required(wire.drained, 'DispatcherMessage.drained').taskIds };
    case 'findPath':
      return { kind: 'find-path', path: required(wire.findPath, 'DispatcherMessage.find_path').path };
    case 'markData': {
      const { orders } = required(wire.markData, 'DispatcherMessage.mark_data');
      return { kind: 'mark-data', orders: orders.map(decodeMarkOrder) };
    }
    case 'statusAck': {
      const { sequence } = required(wire.statusAck, 'DispatcherMessage.status_ack');
      return { kind: 'status-ack', sequence: integer(sequence, 'StatusAck.sequence') };
    }
    case 'attachmentsRefused': {
      const { refusals } = required(wire.attachmentsRefused, 'DispatcherMessage.attachments_refused');
      return { kind: 'claims-refused', refusals: refusals.map(decodeRefusal) };
    }
    case 'openChannel': {
      const { channelId, manager } = required(wire.openChannel, 'DispatcherMessage.open_channel');
      return {
        kind: 'open-channel',
        channelId: nonEmpty(channelId, 'OpenChannel.channel_id'),
        manager: decodeManager(required(manager, 'OpenChannel.manager')),
      };
    }
  }
}

function encodeSession(message: FromDispatcher<'session'>): Encoded<SessionInfo__Output> {
  return {
    managers: message.managers.map(({ nodeId, address }) => ({ nodeId, address })),
    desiredRole: nodeRole.encode(message.desiredRole),
    availability: nodeAvailability.encode(message.availability),
    overlayIndex: message.overlayIndex,
    dataPathPort: message.dataPathPort,
    rootCertPem: message.rootCertPem,
    logRetention: message.logRetention,
  };
}

function decodeSession(wire: SessionInfo__Output): DispatcherMessage {
  return {
    kind: 'session',
    managers: wire.managers.map(({ nodeId, address }) => ({
      nodeId: nonEmpty(nodeId, 'ManagerPeer.node_id'),
      address,
    })),
    desiredRole: nodeRole.decode(wire.desiredRole, 'SessionInfo.desired_role'),
    availability: nodeAvailability.decode(wire.availability, 'SessionInfo.availability'),
    overlayIndex: wire.overlayIndex,
    dataPathPort: integer(wire.dataPathPort, 'SessionInfo.data_path_port'),
    rootCertPem: wire.rootCertPem,
    ...(wire.logRetention && {
      logRetention: {
        maxAgeMs: integer(wire.logRetention.maxAgeMs, 'LogRetention.max_age_ms'),
        maxBytes: integer(wire.logRetention.maxBytes, 'LogRetention.max_bytes'),
      },
    }),
  };
}

export const agentMessage = bytesCodec(
  messages.message('AgentMessage'),
  encodeAgentMessage,
  decodeAgentMessage,
);

const toAgent = messages.message('DispatcherMessage');

export const dispatcherMessage = bytesCodec(toAgent, encodeDispatcherMessage, decodeDispatcherMessage);
