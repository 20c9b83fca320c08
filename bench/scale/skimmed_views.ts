// A session that reads only the name and version of each view. A real node decodes a view once. The one process that plays
// all nodes would decode it for each of them, and the bench would measure that process.
import { FieldReader } from '../../shared/wire/field_reader.ts';
import { written } from '../../shared/wire/field_writer.ts';
import { messages } from '../../shared/wire/messages.ts';
import { dispatcherMethods } from '../../shared/wire/methods/dispatcher.ts';

/** Field numbers of objects.proto. */
const VIEW = { networkId: 1, version: 2 };
/** Shorter messages are not worth a second pass. */
const LARGE_BYTES = 4_096;

const toAgent = messages.message('DispatcherMessage');
const revisions = messages.message('ViewRevision');
const { session } = dispatcherMethods;

export const skimmingMethods: typeof dispatcherMethods = {
  session: {
    ...session,
    decodeResponse: (bytes) => session.decodeResponse(bytes.length < LARGE_BYTES ? bytes : skimmed(bytes)),
  },
};

function skimmed(bytes: Buffer): Buffer {
  const message = toAgent.decode(bytes);
  let hasViews = false;
  for (const change of message.assignments?.changes ?? []) {
    if (change.revise !== undefined) {
      const revision = revisions.decode(change.revise);
      change.revise = revisions.encode({ ...revision, view: headOf(revision.view) });
      hasViews = true;
    } else if (change.update?.view !== undefined) {
      change.update.view = headOf(change.update.view);
      hasViews = true;
    }
  }
  return hasViews ? toAgent.encode(message as Parameters<typeof toAgent.encode>[0]) : bytes;
}

function headOf(view: Buffer): Buffer {
  const reader = new FieldReader(view);
  return written((writer) => {
    writer.text(VIEW.networkId, reader.text(VIEW.networkId));
    writer.unsigned(VIEW.version, reader.integer(VIEW.version));
  });
}
