// Relays a part of an image from the node that keeps it to a node whose task needs it. The manager writes the request into the
// channel itself. So no byte of the caller reaches the API of the other node.
import type { Id } from '../../shared/model/meta.ts';
import type { ChannelMessage, ChannelService } from '../../shared/protocol/channels.ts';
import type {
  FetchImageRequest,
  ImageCatalogService,
  ImageRelayService,
} from '../../shared/protocol/images.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { ChannelStream } from '../../shared/rpc/channel_stream.ts';
import { callerOf } from './catalog.ts';
import { sourceBusy, sourceFailed } from './errors.ts';

/** Parts on their way through this manager. Most of its channels stay free for `exec` and `cp`. */
const TRANSFERS_MAX = 128;
/** Parts from one node. Further callers come back later, when more nodes have the image. */
const FROM_NODE_MAX = 24;
/** Parts to one node, so that it cannot occupy a source alone. */
const TO_NODE_MAX = 9;
/** Status line and headers of the node's answer. */
const HEAD_MAX_BYTES = 4_096;
const HEAD_END = '\r\n\r\n';

export interface ImageRelayDependencies {
  /** The leader's, which knows the tasks of the caller. */
  readonly catalog: Pick<ImageCatalogService, 'locate'>;
  readonly channels: Pick<ChannelService, 'open'>;
}

export class ImageRelay implements ImageRelayService {
  private readonly dependencies: ImageRelayDependencies;
  private readonly transfers = new Set<{ readonly from: Id; readonly to: Id }>();

  constructor(dependencies: ImageRelayDependencies) {
    this.dependencies = dependencies;
  }

  async *fetch(
    { wanted, nodeId, part }: FetchImageRequest,
    context: CallContext,
  ): AsyncGenerator<ChannelMessage> {
    const { catalog, channels } = this.dependencies;
    const transfer = { from: nodeId, to: callerOf(context) };
    const sharing = (end: 'from' | 'to') =>
      [...this.transfers].filter((one) => one[end] === transfer[end]).length;
    if (
      this.transfers.size >= TRANSFERS_MAX ||
      sharing('from') >= FROM_NODE_MAX ||
      sharing('to') >= TO_NODE_MAX
    ) {
      throw sourceBusy();
    }
    this.transfers.add(transfer);
    const request = new ChannelStream();
    try {
      const { id } = await catalog.locate(wanted, context);
      if (id === '') {
        throw sourceFailed('no manager has an image of this name');
      }
      // In HTTP/1.0 the body has no frames, so its messages are forwarded as they are.
      request.write(`GET /skein/images/${id}/parts/${part} HTTP/1.0${HEAD_END}`);
      const own = { peer: { kind: 'local' }, signal: context.signal } as const;
      yield* bodyOf(channels.open(request.outgoing({ kind: 'open', nodeId }), own));
    } finally {
      this.transfers.delete(transfer);
      request.destroy();
    }
  }
}

async function* bodyOf(answer: AsyncIterable<ChannelMessage>): AsyncGenerator<ChannelMessage> {
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const message of answer) {
    if (message.kind === 'end') {
      return;
    }
    if (head === undefined) {
      yield message;
    } else if (message.kind === 'data') {
      head = Buffer.concat([head, message.data]);
      const data = afterHead(head);
      if (data !== undefined) {
        head = undefined;
        yield { kind: 'data', data };
      }
    }
  }
}

/** @returns undefined while the head is incomplete */
function afterHead(bytes: Buffer): Buffer | undefined {
  const end = bytes.indexOf(HEAD_END);
  if (end < 0 && bytes.length <= HEAD_MAX_BYTES) {
    return undefined;
  }
  if (end < 0 || !/^HTTP\/1\.[01] 200 /.test(bytes.toString('latin1', 0, end))) {
    throw sourceFailed('the node no longer has the image');
  }
  return bytes.subarray(end + HEAD_END.length);
}
