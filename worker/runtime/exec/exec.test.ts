// Commands in real containers, with every installed runtime. Needs root.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ContainerConsole } from '../conmon/console.ts';
import type { ContainerRuntime } from '../runtime.ts';
import { canRunContainers, INSTALLED_RUNTIMES } from '../test/able.ts';
import { BusyboxHost } from '../test/busybox.ts';
import type { ExecSpec } from './exec_process.ts';

const SPEC: ExecSpec = {
  command: ['sh', '-c', 'echo hello'],
  tty: false,
  attachStdin: false,
  attachStdout: true,
  attachStderr: true,
  env: [],
  user: '',
  workingDir: '',
  privileged: false,
  detachKeys: '',
};

function shell(script: string, change: Partial<ExecSpec> = {}): ExecSpec {
  return { ...SPEC, command: ['sh', '-c', script], ...change };
}

/** Everything that the command writes. */
function outputOf(
  console: ContainerConsole | undefined,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const text = { stdout: '', stderr: '' };
  return new Promise((resolve) => {
    console?.listen({
      output: (stream, data) => {
        text[stream] += data.toString();
        return true;
      },
      end: () => resolve(text),
    });
  });
}

describe.runIf(canRunContainers).each(INSTALLED_RUNTIMES)('a command in a container by %s', (name) => {
  let host: BusyboxHost;
  let runtime: ContainerRuntime;
  beforeEach(async () => {
    host = new BusyboxHost();
    runtime = await host.runtime(name);
    const desired = host.container('box', 'sleep 1000', {
      spec: { env: ['COLOUR=green'], user: 'web', dir: '/etc' },
    });
    await runtime.create(desired);
    await runtime.startContainer('box');
  });
  afterEach(async () => {
    await host.dispose();
  });

  async function run(spec: ExecSpec) {
    const id = runtime.execs.create('box', spec);
    const output = await outputOf(await runtime.execs.start(id, { attached: true }));
    await runtime.execs.untilEnded(id);
    return { ...output, ...(await runtime.execs.get(id)) };
  }

  it('returns its output as two streams, and its exit code', async () => {
    expect(await run(shell('echo out; echo err >&2; exit 7'))).toMatchObject({
      stdout: 'out\n',
      stderr: 'err\n',
      state: 'exited',
      exitCode: 7,
    });
  });

  it("has the container's OOM score, and not that of the daemon", async () => {
    await runtime.create(host.container('scored', 'sleep 1000', { spec: { oomScoreAdj: 300 } }));
    await runtime.startContainer('scored');
    const id = runtime.execs.create('scored', shell('cat /proc/1/oom_score_adj /proc/self/oom_score_adj'));
    expect((await outputOf(await runtime.execs.start(id, { attached: true }))).stdout).toBe('300\n300\n');
  });

  it('returns the exit code of a command without output', async () => {
    for (const code of [0, 3]) {
      expect(await run(shell(`exit ${code}`))).toMatchObject({ stdout: '', state: 'exited', exitCode: code });
    }
  });

  it("has the container's user, directory and environment unless the client sets others", async () => {
    const script = 'id -u; pwd; echo $COLOUR $SIZE $HOME';
    expect((await run(shell(script))).stdout).toBe('33\n/etc\ngreen /srv\n');
    const other = { user: 'root', workingDir: '/bin', env: ['SIZE=2', 'COLOUR'] };
    expect((await run(shell(script, other))).stdout).toBe('0\n/bin\n2 /root\n');
  });

  it('reads the input of the client until its end', async () => {
    const id = runtime.execs.create('box', shell('cat', { attachStdin: true }));
    const console = await runtime.execs.start(id, { attached: true });
    const output = outputOf(console);
    await console?.write(Buffer.from('typed\n'));
    console?.endInput();
    expect(await output).toMatchObject({ stdout: 'typed\n' });
  });

  // crun sets the size while the command already runs. So the command asks only when the start has returned.
  it("has a terminal of the client's size", async () => {
    const spec = shell('read line; /bin/busybox stty size', { tty: true, attachStdin: true });
    const id = runtime.execs.create('box', spec);
    const size = { height: 31, width: 97 };
    const console = await runtime.execs.start(id, { attached: true, consoleSize: size });
    const output = outputOf(console);
    await console?.write(Buffer.from('\n'));
    expect((await output).stdout).toBe('\r\n31 97\r\n');
  });

  it('reports a missing program as Docker does', async () => {
    const id = runtime.execs.create('box', { ...SPEC, command: ['nothing-like-it'] });
    await expect(runtime.execs.start(id, { attached: true })).rejects.toThrow(
      'exec: "nothing-like-it": executable file not found in $PATH',
    );
    expect(await runtime.execs.get(id)).toMatchObject({ state: 'exited', exitCode: 127 });
  });

  it('outlives the daemon, and is found by the next one', async () => {
    const id = runtime.execs.create(
      'box',
      shell('/bin/busybox touch /tmp/begun; sleep 1000; exit 3', { user: 'root' }),
    );
    await runtime.execs.start(id, { attached: false });
    await runtime.stop();
    const next = await host.runtime(name);
    const { pid, state } = await next.execs.get(id);
    expect(state).toBe('running');
    process.kill(pid, 'SIGKILL');
    await expect.poll(() => next.execs.get(id)).toMatchObject({ state: 'exited', exitCode: 137 });
  });

  it('tells a client once that a restart of the daemon cut its output', async () => {
    const id = runtime.execs.create('box', shell('sleep 1000'));
    const console = await runtime.execs.start(id, { attached: true });
    await runtime.stop();
    console?.close();
    const next = await host.runtime(name);
    await expect(next.execs.inspect(id)).rejects.toThrow('incomplete, because skeind restarted');
    expect(await next.execs.inspect(id)).toMatchObject({ state: 'running' });
  });
});
