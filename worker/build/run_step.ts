// RUN: a command in a container of the stage's image. What it changes becomes the next layer.
import { chmod, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { Mount } from '../../shared/model/container.ts';
import type { ContainerConfig } from '../plain_container/api.ts';
import type { PlainContainer } from '../plain_container/plain_container.ts';
import { resolveInRoot } from '../runtime/bundle/rootfs.ts';
import { isProxyArgument } from '../dockerfile/checks.ts';
import { type Run, SCRIPT_PATH } from '../dockerfile/run.ts';
import { bound, isGiven, mountKey, openMounts } from './run_mounts.ts';
import { type Performed, shortId, type Step, type StepTools } from './step.ts';

/** BuildKit's. Programs write it into files, which must be the same in each build. */
const HOSTNAME = 'buildkitsandbox';

export async function runStep(run: Run, tools: StepTools): Promise<Step> {
  if (run.network === 'host') {
    tools.request.fence?.checkNetwork(run.network);
  }
  const files = await Promise.all(run.mounts.map((mount) => mountKey(mount, tools)));
  return {
    key: [run, files],
    async perform() {
      const given = await Promise.all(run.mounts.map((mount) => isGiven(mount, tools.request)));
      return perform({ ...run, mounts: run.mounts.filter((_, at) => given[at]) }, tools);
    },
  };
}

async function perform(run: Run, tools: StepTools): Promise<Performed> {
  const { containers, images, random, space, imageId, say, signal } = tools;
  const mounts = [...(await openMounts(run.mounts, tools))];
  if (run.script !== undefined) {
    const path = join(await space.directory(), 'script');
    await writeFile(path, run.script);
    await chmod(path, 0o755);
    mounts.push(bound(path, SCRIPT_PATH, true));
  }
  signal.throwIfAborted();
  const container = await containers.create(configOf(run, mounts, tools), `build-${shortId(newId(random))}`);
  space.defer(() => container.remove({ force: true, volumes: true }));
  say(` ---> Running in ${shortId(container.id)}\n`);
  await runToEnd(container, run, tools);
  say(`Removing intermediate container ${shortId(container.id)}\n`);
  const { lowerDirs } = await images.hold(imageId, container.id);
  // Where the image's links lead, as with /var/run.
  const root = run.mounts.length === 0 ? undefined : await space.filesOf(imageId);
  const mountPoints = await Promise.all(
    mounts.map(async ({ target }) =>
      root === undefined ? target : join('/', relative(root, await resolveInRoot(root, target))),
    ),
  );
  return { layer: { kind: 'layer', upper: join(container.writable, 'upper'), lowerDirs, mountPoints } };
}

/** @throws SkeinError `step-failed` with the exit code */
async function runToEnd(
  container: PlainContainer,
  { command }: Run,
  { print, signal }: StepTools,
): Promise<void> {
  const opening = container.openConsole(signal);
  opening.catch(() => undefined);
  await container.start();
  const console = await opening;
  const decoder = new TextDecoder();
  let isInLine = false;
  const ended = new Promise<void>((end) => {
    console.listen({
      output(stream, data) {
        const text = decoder.decode(data, { stream: true });
        isInLine = !text.endsWith('\n');
        print(text, stream === 'stderr');
        return true;
      },
      end,
    });
  });
  const { exitCode, error } = await container.wait('not-running', signal);
  await untilAborted(ended, signal);
  if (isInLine) {
    print('\n');
  }
  if (exitCode !== 0) {
    const reason = container.record.oomKilled ? 'it ran out of memory' : error;
    throw new SkeinError(
      'invalid',
      'step-failed',
      `The command '${command.join(' ')}' returned a non-zero code: ${exitCode}${reason === '' ? '' : ` (${reason})`}`,
      { data: { exitCode: String(exitCode) } },
    );
  }
}

/** The user and the working directory come with the image. */
function configOf(run: Run, mounts: readonly Mount[], { request, imageId }: StepTools): ContainerConfig {
  const { container, buildArgs } = request;
  const agent = run.mounts.find(({ type }) => type === 'ssh');
  const more = [
    ...[...buildArgs]
      .filter(([name]) => isProxyArgument(name))
      .flatMap(([name, value]) =>
        [name.toUpperCase(), name.toLowerCase()].map((one) => [one, buildArgs.get(one) ?? value]),
      ),
    ...(agent === undefined ? [] : [['SSH_AUTH_SOCK', agent.target]]),
  ].filter(([name]) => !run.env.some((line) => line.startsWith(`${name}=`)));
  // A bare name takes the runtime's variable away.
  const env = ['HOSTNAME', ...run.env, ...more.map((pair) => pair.join('='))];
  const hostname = buildArgs.get('BUILDKIT_SANDBOX_HOSTNAME') || HOSTNAME;
  const inMemory = mounts.filter(({ type }) => type === 'tmpfs');
  return {
    ...container,
    isBuildStep: true,
    spec: {
      ...container.spec,
      image: imageId,
      command: withSecretVariables(run),
      env,
      mounts,
      hostname,
      hosts: [...container.spec.hosts, `127.0.0.1 ${hostname}`],
    },
    host: {
      ...container.host,
      tmpfsOptions: Object.fromEntries(inMemory.map(({ target }) => [target, ['exec']])),
    },
    ...(run.network !== 'default' && { networking: { kind: run.network } }),
  };
}

/** A shell in the container reads them, because the environment of a container lies on the disk and `inspect` shows it. */
function withSecretVariables({ command, mounts }: Run): readonly string[] {
  const readers = mounts.flatMap((mount) =>
    mount.type === 'secret' && mount.variable !== undefined
      ? ['/bin/sh', '-ec', readingScript(mount.variable), mount.target]
      : [],
  );
  return [...readers, ...command];
}

/** The dot keeps the shell from dropping line ends. */
function readingScript(name: string): string {
  return `${name}=$(cat "$0" && echo .); export ${name}="\${${name}%.}"; exec "$@"`;
}
