// The calls of BuildKit's protocol, as grpc-js takes them. Only the Engine API speaks it: daemon/api/buildkit translates.
import { fromJSON, type MessageTypeDefinition } from '@grpc/proto-loader';
import { once } from '../once.ts';
import type { ProtoGrpcType } from './generated/buildkit/buildkit.ts';
import { ENUMS, MESSAGES } from './generated/buildkit/descriptor.ts';
import { LOADER_OPTIONS } from './schema.ts';

type Types = ProtoGrpcType['buildkit'];
export type MessageName = keyof typeof MESSAGES;
export type Sent<Name extends MessageName> = Parameters<Types[Name]['serialize']>[0];
export type Received<Name extends MessageName> = ReturnType<Types[Name]['deserialize']>;

const definitions = once(() => fromJSON({ nested: { ...MESSAGES, ...ENUMS } }, LOADER_OPTIONS));

export function codecOf<Name extends MessageName>(name: Name) {
  return definitions()[name] as unknown as MessageTypeDefinition<Sent<Name>, Received<Name>>;
}

export interface Method<Request extends MessageName, Answer extends MessageName> {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  readonly requestSerialize: (request: Sent<Request>) => Buffer;
  readonly requestDeserialize: (bytes: Buffer) => Received<Request>;
  readonly responseSerialize: (answer: Sent<Answer>) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Received<Answer>;
}

function method<Request extends MessageName, Answer extends MessageName>(
  path: string,
  request: Request,
  answer: Answer,
  streams?: 'answers' | 'both',
): Method<Request, Answer> {
  return {
    path: `/moby.${path}`,
    requestStream: streams === 'both',
    responseStream: streams !== undefined,
    requestSerialize: (message) => codecOf(request).serialize(message),
    requestDeserialize: (bytes) => codecOf(request).deserialize(bytes),
    responseSerialize: (message) => codecOf(answer).serialize(message),
    responseDeserialize: (bytes) => codecOf(answer).deserialize(bytes),
  };
}

/** What clients call at `/grpc`. */
export const DAEMON_METHODS = {
  workers: method('buildkit.v1.Control/ListWorkers', 'Nothing', 'Workers'),
  build: method('buildkit.v1.Control/Solve', 'BuildRequest', 'BuildAnswer'),
  status: method('buildkit.v1.Control/Status', 'Name', 'Status', 'answers'),
  session: method('buildkit.v1.Control/Session', 'Bytes', 'Bytes', 'both'),
  usage: method('buildkit.v1.Control/DiskUsage', 'UsageRequest', 'Usage'),
  prune: method('buildkit.v1.Control/Prune', 'PruneRequest', 'UsageRecord', 'answers'),
  ping: method('buildkit.v1.frontend.LLBBridge/Ping', 'Nothing', 'Capabilities'),
  frontend: method('buildkit.v1.frontend.LLBBridge/Solve', 'FrontendRequest', 'FrontendAnswer'),
  statFile: method('buildkit.v1.frontend.LLBBridge/StatFile', 'FileRequest', 'FileAnswer'),
  readFile: method('buildkit.v1.frontend.LLBBridge/ReadFile', 'FileRequest', 'Bytes'),
  evaluate: method('buildkit.v1.frontend.LLBBridge/Evaluate', 'Nothing', 'Nothing'),
  end: method('buildkit.v1.frontend.LLBBridge/Return', 'Ending', 'Nothing'),
};

/** What skeind calls in a client's session. */
export const CLIENT_METHODS = {
  readFolder: method('filesync.v1.FileSync/DiffCopy', 'Packet', 'Packet', 'both'),
  writeFolder: method('filesync.v1.FileSend/DiffCopy', 'Packet', 'Packet', 'both'),
  writeFile: method('filesync.v1.FileSend/DiffCopy', 'Bytes', 'Bytes', 'both'),
  readInput: method('upload.v1.Upload/Pull', 'Bytes', 'Bytes', 'both'),
  login: method('filesync.v1.Auth/Credentials', 'Name', 'Login'),
  secret: method('buildkit.secrets.v1.Secrets/GetSecret', 'Name', 'Bytes'),
  checkAgent: method('sshforward.v1.SSH/CheckAgent', 'Name', 'Nothing'),
  agent: method('sshforward.v1.SSH/ForwardAgent', 'Bytes', 'Bytes', 'both'),
};
