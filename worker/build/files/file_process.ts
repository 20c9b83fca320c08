// A process that copies and packs files for the builds of skeind. Its file calls are synchronous, because it does one job at a
// time. skeind can kill it at any moment.
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { layerOf } from '../../container_files/changes.ts';
import { packContext } from '../../../shared/file_tree/context_packer.ts';
import { IgnoreRules } from '../../../shared/file_tree/ignore_rules.ts';
import { writeError } from '../../image/layers/unpack_messages.ts';
import { growPipe } from '../../../shared/system_calls/files.ts';
import { dieWithParent } from '../../kernel/process/parent_death.ts';
import { unpackContext } from './archives.ts';
import { copyFiles } from './copy_files.ts';
import { type FileJob, FRAME, FRAME_HEAD_BYTES } from './job.ts';
import { isMountedInStep, removeMountPoints } from './mount_points.ts';
import { packLayer, packTree } from './pack_sources.ts';
import { withRoot } from './roots.ts';
import { Choice } from './source_paths.ts';

const OUTPUT = 1;
/** The kernel's limit for a pipe, unless somebody changed it. */
const PIPE_BYTES = 1024 * 1024;

function sendFrame(kind: number, body: Buffer): void {
  const head = Buffer.alloc(FRAME_HEAD_BYTES, kind);
  head.writeUInt32LE(body.length, 1);
  writeSync(OUTPUT, head);
  for (let done = 0; done < body.length;) {
    done += writeSync(OUTPUT, body, done);
  }
}

function send(chunks: Iterable<Buffer>): void {
  for (const chunk of chunks) {
    sendFrame(FRAME.data, chunk);
  }
}

async function perform(job: FileJob): Promise<void> {
  switch (job.kind) {
    case 'copy':
      return send([Buffer.from(JSON.stringify(await copyFiles(job)))]);
    case 'unpack':
      return unpackContext(job.archive, job.root, job.removed);
    case 'tree':
      return withRoot(job.root, (root) =>
        withRoot(job.source.root, (from) => send(packLayer(job, from, root))),
      );
    case 'export':
      return withRoot(job.root, (root) => send(packTree(root, '/', new Choice({}), {})));
    case 'pack':
      return send(packContext(job.root, new IgnoreRules(job.ignored)));
    default:
      await removeMountPoints(job);
      return withRoot(job.upper, (upper) =>
        send(layerOf(upper, job.lowerDirs, (path) => job.mountPoints !== undefined && isMountedInStep(path))),
      );
  }
}

dieWithParent(Number(process.argv[2]));
growPipe(OUTPUT, PIPE_BYTES);
process.umask(0o022);
for await (const line of createInterface({ input: process.stdin })) {
  try {
    await perform(JSON.parse(line));
    sendFrame(FRAME.done, Buffer.alloc(0));
  } catch (error) {
    sendFrame(FRAME.failed, Buffer.from(JSON.stringify(writeError(error))));
  }
}
