// Relays a part of an image from the node that keeps it to a node that needs it. The manager writes the request into the
// channel itself. So no byte of the caller reaches the API of the other node.
import type { Id } from '../../shared/model/meta.ts';
import type { ChannelMessage } from '../../shared/protocol/channels.ts';
import {
  CONTENTS,
  type FetchImageRequest,
  type ImageCatalogService,
  type ImageRelayService,
} from '../../shared/protocol/images.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { callerOf } from './catalog.ts';
import { sourceBusy, sourceFailed } from './errors.ts';
import type { SourceChannels } from './source_channels.ts';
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
  readonly sources: Pick<SourceChannels, 'ask'>;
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
    const { catalog, sources, spools } = this.dependencies;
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
      // In HTTP/1.0 the body has no frames, so its bytes are forwarded as they are.
      const text = `GET ${path} HTTP/1.0${HEAD_END}`;
      const isLayer = part !== CONTENTS && part !== id;
      const get = (signal: AbortSignal) => bodyOf(sources.ask({ nodeId, text, mayBeLarge: isLayer }, signal));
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
}

async function* bodyOf(answer: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> {
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const bytes of answer) {
    if (head === undefined) {
      yield bytes;
    } else {
      head = Buffer.concat([head, bytes]);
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
