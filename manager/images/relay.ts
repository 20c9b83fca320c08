// Relays a part of an image from the node that keeps it to a node whose task needs it. The manager writes the request into the
// channel itself. So no byte of the caller reaches the API of the other node.
import type { Id } from '../../shared/model/meta.ts';
import type { ChannelMessage, ChannelService } from '../../shared/protocol/channels.ts';
import {
  CONTENTS,
  type FetchImageRequest,
  type ImageCatalogService,
  type ImageRelayService,
} from '../../shared/protocol/images.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { ChannelStream } from '../../shared/rpc/channels/channel_stream.ts';
import { callerOf } from './catalog.ts';
import { sourceBusy, sourceFailed } from './errors.ts';
import type { Spools } from './spools.ts';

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
  readonly spools: Pick<Spools, 'read'>;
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
    const { catalog, spools } = this.dependencies;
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
    try {
      const { id } = await catalog.locate(wanted, context);
      if (id === '') {
        throw sourceFailed('no manager has an image of this name');
      }
      const path = `/skein/images/${id}/parts/${part}`;
      const get = (signal: AbortSignal) => this.get(nodeId, path, signal);
      // The list of blobs changes when a push compresses them.
      for await (const data of part === CONTENTS
        ? get(context.signal)
        : spools.read(`${nodeId}${path}`, get, context.signal)) {
        yield { kind: 'data', data };
      }
    } finally {
      this.transfers.delete(transfer);
    }
  }

  private async *get(nodeId: Id, path: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const request = new ChannelStream();
    // The channel's messages tell of a failure. This stream would repeat it for a request that was never sent.
    request.on('error', () => undefined);
    // In HTTP/1.0 the body has no frames, so its bytes are forwarded as they are.
    request.write(`GET ${path} HTTP/1.0${HEAD_END}`);
    try {
      yield* bodyOf(
        this.dependencies.channels.open(request.outgoing({ kind: 'open', nodeId }), {
          peer: { kind: 'local' },
          signal,
        }),
      );
    } finally {
      request.destroy();
    }
  }
}

async function* bodyOf(answer: AsyncIterable<ChannelMessage>): AsyncGenerator<Uint8Array> {
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const message of answer) {
    if (message.kind === 'end') {
      return;
    }
    if (message.kind !== 'data') {
      continue;
    }
    if (head === undefined) {
      yield message.data;
    } else {
      head = Buffer.concat([head, message.data]);
      const data = afterHead(head);
      if (data !== undefined) {
        head = undefined;
        yield data;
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
