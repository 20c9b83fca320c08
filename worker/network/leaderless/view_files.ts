// The names and the format of the files in which a node keeps its views for the next daemon. A file has a line with the format
// and a checksum, and then JSON. Pure.
import { createHash } from 'node:crypto';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { OverlayIdentity } from '../api.ts';
import { viewFileUnreadable } from '../errors.ts';

/** Raise the number when an earlier file would lack something that a view or an identity needs. */
const FORMAT = 'skein-views 1';

export const IDENTITY_FILE = 'identity';
/** After a network's id: the kernel has had no later view than this one. */
export const CURRENT = '.current';
/** After a network's id: the leader has sent a later view, which the kernel may have. */
export const OUTDATED = '.outdated';

/** The keys of an encrypted network are left out. */
export function encodeView(view: NetworkView): string {
  const { encryption } = view;
  return encode(encryption ? { ...view, encryption: { keys: [], sending: encryption.sending } } : view);
}

export function encodeIdentity(identity: OverlayIdentity): string {
  return encode(identity);
}

/** @throws SkeinError `view-file-unreadable` */
export function decodeFile<Content extends NetworkView | OverlayIdentity>(text: string): Content {
  const json = text.slice(text.indexOf('\n') + 1);
  if (!text.startsWith(headOf(json))) {
    throw viewFileUnreadable(
      text.startsWith(`${FORMAT} `) ? 'its checksum is wrong' : 'its format is unknown',
    );
  }
  return JSON.parse(json);
}

function encode(content: NetworkView | OverlayIdentity): string {
  const json = JSON.stringify(content);
  return headOf(json) + json;
}

function headOf(json: string): string {
  return `${FORMAT} ${createHash('sha256').update(json).digest('hex')}\n`;
}
