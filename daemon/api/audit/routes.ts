// /skein/audit merges the lines of all managers. /skein/audit/node is how it asks each of the others.
import type { FastifyInstance } from 'fastify';
import { STACK_PATTERN } from '../../../shared/api/access.ts';
import { AUDIT_DAYS, type AuditLine, type AuditList, MAX_AUDIT_LINES } from '../../../shared/api/audit.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { Fields } from '../../../shared/json_fields.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { type AuditQuestion, newestLines, readAuditLine } from '../../access/audit_lines.ts';
import type { NodeBackend } from '../backend.ts';
import { askNode } from '../remote/ask_node.ts';
import { body, callContext, Query } from '../request.ts';
import type { AuditBackend } from './recorder.ts';

const DAY_MS = 86_400_000;
/** Later times have another form as text. */
const LAST_TIME = Date.UTC(9999, 0);
/** The leader names the managers at once, if there is one. */
const LIST_MS = 3_000;
/** Enough to search all files of a manager. */
const ANSWER_MS = 20_000;
/** The most lines, each with the longest texts. */
const MAX_ANSWER_BYTES = 64 * 1024 * 1024;

interface Manager {
  readonly id: Id;
  readonly name: string;
}

export function auditRoutes(app: FastifyInstance, { node, auditFiles, accessBook }: AuditBackend): void {
  app.get('/skein/audit', async (request, reply): Promise<AuditList> => {
    const context = callContext(reply);
    const query = new Query(request);
    const limit = Math.min(query.page().limit ?? MAX_AUDIT_LINES, MAX_AUDIT_LINES);
    // One more line tells whether there are earlier ones.
    const question = readQuestion(query, accessBook.now(), limit + 1);
    const warnings = node.status().controlAvailable
      ? []
      : ['this node is no working manager, so these are only its own lines'];
    const others = warnings.length === 0 ? await otherManagers(node, context) : [];
    const found = await Promise.all([
      auditFiles.read(question, context.signal),
      ...others.map((manager) =>
        ask(node, manager, question, context.signal).catch((error: unknown) => {
          warnings.push(`the lines of manager ${manager.name} are missing: ${errorMessage(error)}`);
          return [];
        }),
      ),
    ]);
    const lines = found.flat();
    return { Lines: newestLines(lines, limit), HasMore: lines.length > limit, Warnings: warnings.sort() };
  });

  app.post('/skein/audit/node', async (request, reply) => {
    const json = body(request, 'AuditQuestion');
    const question = {
      Since: json.string('Since'),
      Until: json.string('Until'),
      Who: json.string('Who'),
      Stack: json.string('Stack'),
      Refused: json.boolean('Refused'),
      Limit: Math.min(json.unsigned('Limit'), MAX_AUDIT_LINES + 1),
    };
    return { Lines: await auditFiles.read(question, callContext(reply).signal) };
  });
}

function readQuestion(query: Query, now: number, limit: number): AuditQuestion {
  const text = (time: number) => new Date(Math.min(Math.max(0, Math.round(time)), LAST_TIME)).toISOString();
  const until = query.time('until');
  const stack = query.string('stack');
  if (stack !== '' && !STACK_PATTERN.test(stack)) {
    throw new SkeinError(
      'invalid',
      'bad-stack',
      "--stack takes a stack's name, or a pattern such as 'shop*'",
    );
  }
  return {
    Since: text(query.time('since') ?? now - AUDIT_DAYS * DAY_MS),
    Until: until === undefined ? '' : text(until),
    Who: query.string('who'),
    Stack: stack,
    Refused: query.boolean('refused'),
    Limit: limit,
  };
}

/** Without a leader, they are those that this node knew last, by their addresses. */
async function otherManagers(node: NodeBackend, context: CallContext): Promise<readonly Manager[]> {
  const { nodeId, remoteManagers } = node.status();
  const limit = { clock: systemClock, limitMs: LIST_MS, signal: context.signal };
  const managers = await withTimeLimit(limit, (signal) =>
    node.control().listNodes({ filters: { role: ['manager'] } }, { ...context, signal }),
  ).then(
    (nodes) => nodes.map(({ id, description }) => ({ id, name: description?.hostname ?? id })),
    () => remoteManagers.map((manager) => ({ id: manager.nodeId, name: manager.address })),
  );
  return managers.filter(({ id }) => id !== nodeId);
}

async function ask(
  node: NodeBackend,
  { id }: Manager,
  question: AuditQuestion,
  signal: AbortSignal,
): Promise<readonly AuditLine[]> {
  const late = () => new SkeinError('timeout', 'no-answer', `it did not answer within ${ANSWER_MS / 1000} s`);
  const answer = await withTimeLimit({ clock: systemClock, limitMs: ANSWER_MS, signal, late }, (limited) =>
    askNode(node.openChannel(id), '/skein/audit/node', question, limited, MAX_ANSWER_BYTES),
  );
  if (answer === undefined) {
    throw new Error('it runs an earlier release, which keeps none');
  }
  return new Fields(answer, 'AuditLines').objects('Lines').map(readAuditLine);
}
