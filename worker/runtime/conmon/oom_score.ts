// Gives a further process of a container its OOM score. `crun exec` ignores the score in the process file, so health checks
// and commands would inherit the low one of skeind.
import { readFile } from 'node:fs/promises';
import type { OciProcess } from '../spec/oci_spec.ts';

interface Program {
  readonly file: string;
  readonly args: readonly string[];
}

/** @param score undefined if the container has that of skeind */
export function withOomScore(runtime: Program, score: number | undefined): Program {
  if (score === undefined) {
    return runtime;
  }
  const script = `echo ${score} 2>/dev/null >/proc/self/oom_score_adj; exec "$@"`;
  return { file: '/bin/sh', args: ['-c', script, 'sh', runtime.file, ...runtime.args] };
}

export async function oomScoreIn(processFile: string): Promise<number | undefined> {
  const process: Pick<OciProcess, 'oomScoreAdj'> = JSON.parse(await readFile(processFile, 'utf8'));
  return process.oomScoreAdj;
}
