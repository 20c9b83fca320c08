// Commands that change how the kernel filters packets, run inside a network namespace. A child process inherits the
// namespace of the thread that spawns it, so no wrapper command is needed.
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { childResult } from './child_result.ts';
import { type NamespaceRef, inNamespace } from '../namespace.ts';
import { type SpawnedProcess, spawnProcess } from './spawn.ts';

/** A change takes milliseconds. One that takes this long will never end. */
const TIMEOUT_MS = 10_000;
/** The rules of one table with thousands of services are shorter. */
const OUTPUT_MAX_BYTES = 32 * 1024 * 1024;
const ERROR_TEXT_MAX = 2000;

export interface PacketTool {
  /** Begins the codes of its errors. */
  readonly name: 'nft' | 'iptables' | 'firewalld';
  readonly file: string;
  /** The Debian package that has it. */
  readonly package: string;
}

/**
 * Runs the tool with `input` as its standard input, and returns its output.
 * @throws SkeinError `NAME-missing`, `NAME-timeout`, or `NAME-failed` with the tool's own message
 */
export async function runPacketTool(
  clock: Clock,
  namespace: NamespaceRef,
  tool: PacketTool,
  args: readonly string[],
  input: string,
): Promise<string> {
  const { name, file } = tool;
  const child = inNamespace(namespace, () => begin(tool, args));
  const late = (): SkeinError =>
    new SkeinError('timeout', `${name}-timeout`, `${file} did not end within ${TIMEOUT_MS} ms`);
  const { code, stdout, stderr } = await childResult(
    child,
    { clock, limitMs: TIMEOUT_MS, late },
    { input, stdoutMaxBytes: OUTPUT_MAX_BYTES, stderrMaxBytes: ERROR_TEXT_MAX },
  );
  if (code !== 0) {
    throw new SkeinError('internal', `${name}-failed`, `${file} ${args.join(' ')}: ${stderr.trim()}`);
  }
  return stdout;
}

function begin(tool: PacketTool, args: readonly string[]): SpawnedProcess {
  try {
    const env = { PATH: process.env['PATH'] ?? '/usr/sbin:/usr/bin:/sbin:/bin' };
    return spawnProcess({ file: tool.file, args, env, readFrom: [1, 2], writeTo: [0] });
  } catch (cause) {
    const message = `cannot run ${tool.file}: install the package ${tool.package}`;
    throw new SkeinError('unavailable', `${tool.name}-missing`, message, { cause });
  }
}
