// Both docker clients and skein look at containers that run, and change them: what they print, and what the kernel does.
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { lab, labName, projectRoot, socketOf } from '../cluster/support/lab.ts';
import { clientsOfThisRun, Docker, linesOf } from '../support/api/docker_client.ts';

const ARCHIVE = `/tmp/${labName}-compat-changes.tar`;

beforeAll(async () => {
  await lab.down();
  await lab.up(1);
  await run(`${projectRoot}deploy/web-image.sh`, [ARCHIVE]);
});
afterAll(async () => {
  await lab.down();
  await run('rm', ['-f', ARCHIVE]);
});

const skein = (...words: readonly string[]) =>
  run(`${projectRoot}bin/skein`, ['-H', `unix://${socketOf('h1')}`, ...words], { mayFail: true });

describe.each(clientsOfThisRun())('docker $version', (client) => {
  let docker: Docker;
  beforeAll(async () => {
    docker = new Docker(client, socketOf('h1'));
    await docker.ok(['import', '--change', 'CMD ["sh"]', '--change', 'ENV PATH=/bin', ARCHIVE, 'box:1']);
    const limits = ['--memory', '64m', '--cpus', '0.2', '-p', '8080:80'];
    await docker.ok(['run', '-d', '--name', 'busy', ...limits, 'box:1', 'sh', '-c', 'while :; do :; done']);
  });
  // A test that failed is run again.
  afterEach(async () => {
    await docker.run(['rm', '-f', 'other']);
  });
  afterAll(async () => {
    await docker.run(['rm', '-f', 'busy', 'renamed']);
    docker.close();
  });

  it('stats: shares of processor and memory', async () => {
    const format = '{{.Name}} {{.CPUPerc}} {{.MemUsage}} {{.PIDs}} {{.NetIO}}';
    const line = await docker.ok(['stats', '--no-stream', '--format', format]);
    const [, cpu = ''] = /^busy ([\d.]+)% [\d.]+[KM]iB \/ 64MiB 1 [\d.]+k?B \/ [\d.]+k?B$/.exec(line) ?? [];
    expect(Number(cpu), line).toBeGreaterThan(0);
    expect(Number(cpu), line).toBeLessThan(60);
    const { stdout } = await skein('stats', '--no-stream', '--format', format, 'busy');
    expect(stdout).toMatch(/^busy [\d.]+% [\d.]+[KM]iB \/ 64MiB 1 /);
  });

  it('stats goes on until it is ended', async () => {
    const child = docker.start(['stats', '--format', '{{.Name}} {{.PIDs}}']);
    try {
      let frames = 0;
      for await (const text of linesOf(child.stdout)) {
        frames += text.includes('busy 1') ? 1 : 0;
        if (frames === 3) {
          break;
        }
      }
      expect(frames).toBe(3);
    } finally {
      child.kill('SIGKILL');
    }
  });

  it('top: the processes, with the columns that are asked for', async () => {
    expect(await docker.ok(['top', 'busy'])).toMatch(
      /^UID +PID +PPID [^\n]*CMD\nroot .*while :; do :; done$/,
    );
    expect(await docker.ok(['top', 'busy', '-o', 'pid,comm'])).toMatch(/^PID +COMMAND\n\d+ +sh$/);
    expect((await skein('top', 'busy', '-o', 'pid,comm')).stdout.trimEnd()).toBe(
      await docker.ok(['top', 'busy', '-o', 'pid,comm']),
    );
  });

  it('pause: nothing runs, also after a restart of the daemon', async () => {
    const cut = docker.run(['exec', 'busy', 'sleep', '1001']);
    await eventually('the command runs', 20_000, async () =>
      (await docker.ok(['top', 'busy'])).includes('sleep 1001'),
    );
    expect(await docker.ok(['pause', 'busy'])).toBe('busy');
    expect(await docker.ok(['ps', '--format', '{{.Status}}'])).toMatch(/^Up .* \(Paused\)$/);
    expect(await docker.ok(['info', '-f', '{{.ContainersPaused}} {{.ContainersRunning}}'])).toBe('1 0');
    expect(await docker.fails(['exec', 'busy', 'ls'])).toMatch(
      /is paused, unpause the container before exec/,
    );
    expect(await docker.fails(['rm', 'busy'])).toMatch(/container is paused and must be unpaused first/);
    expect(await docker.fails(['pause', 'busy'])).toMatch(/is already paused/);
    await lab.stop('h1');
    await lab.start('h1');
    await eventually('the container is paused', 20_000, async () =>
      (await docker.ok(['inspect', '-f', '{{.State.Status}}', 'busy'])).includes('paused'),
    );
    expect(await docker.ok(['unpause', 'busy'])).toBe('busy');
    expect(await docker.ok(['inspect', '-f', '{{.State.Status}}', 'busy'])).toBe('running');
    // A script must not take half of the output for a success.
    expect(await cut).toMatchObject({ code: 1, stderr: expect.stringContaining('because skeind restarted') });
    await docker.ok(['exec', 'busy', 'killall', 'sleep']);
  });

  it('update: new limits while it runs', async () => {
    const limits = ['--memory', '96m', '--memory-swap', '192m', '--pids-limit', '7', '--restart', 'always'];
    expect(await docker.ok(['update', ...limits, 'busy'])).toBe('busy');
    const format = '{{.HostConfig.Memory}} {{.HostConfig.PidsLimit}} {{.HostConfig.RestartPolicy.Name}}';
    expect(await docker.ok(['inspect', '-f', format, 'busy'])).toBe(`${96 * 1024 * 1024} 7 always`);
    expect(await docker.ok(['stats', '--no-stream', '--format', '{{.MemUsage}}', 'busy'])).toContain('96MiB');
    expect(await docker.fails(['update', '--memory', '1g', 'busy'])).toMatch(
      /Cannot update container .*memoryswap/,
    );
    expect(await docker.fails(['update', '--cpu-quota', '5000', 'busy'])).toMatch(/Conflicting options/);
  });

  it('ps: sizes and filters', async () => {
    await docker.ok(['create', '--name', 'other', '--label', 'a=b', 'box:1']);
    await docker.ok(['exec', 'busy', 'sh', '-c', 'head -c 5000 /dev/zero > /file']);
    const names = async (...filters: readonly string[]) =>
      (
        await docker.ok(['ps', '-a', '--format', '{{.Names}}', ...filters.flatMap((one) => ['-f', one])])
      ).split('\n');
    expect(await names('since=busy')).toEqual(['other']);
    expect(await names('before=other')).toEqual(['busy']);
    expect(await names('publish=8080')).toEqual(['busy']);
    expect(await names('expose=80-90/tcp')).toEqual(['busy']);
    expect(await names('label=a', 'status=created', 'is-task=false', 'network=bridge')).toEqual(['other']);
    expect(await docker.ok(['ps', '--size', '--format', '{{.Size}}'])).toMatch(/^5kB \(virtual [\d.]+MB\)$/);
    expect(await docker.ok(['inspect', '--size', '-f', '{{.SizeRw}}', 'busy'])).toBe('5000');
    const format =
      '{{.ID}} {{.Image}} {{.Command}} {{.State}} {{.Size}} {{.Names}} {{.Labels}} {{.Networks}}';
    expect((await skein('ps', '-a', '--format', format)).stdout.trimEnd()).toBe(
      await docker.ok(['ps', '-a', '--format', format]),
    );
    expect(await docker.ok(['container', 'prune', '-f', '--filter', 'label!=a'])).toContain('0B');
    expect(await docker.ok(['container', 'prune', '-f', '--filter', 'until=1h'])).toContain('0B');
    expect(await docker.ok(['container', 'prune', '-f', '--filter', 'label=a'])).toMatch(
      /Deleted Containers:/,
    );
  });

  it('rename, restart and stop of a container that runs', async () => {
    await docker.ok(['rename', 'busy', 'renamed']);
    expect(await docker.ok(['restart', '-t', '0', 'renamed'])).toBe('renamed');
    expect(await docker.fails(['rm', '--link', 'renamed'])).toMatch(/cannot remove the default link name/);
    expect((await skein('stop', '--signal', 'KILL', 'renamed')).stdout).toBe('renamed\n');
    expect(await docker.ok(['inspect', '-f', '{{.State.ExitCode}}', 'renamed'])).toBe('137');
    expect(await docker.fails(['top', 'renamed'])).toMatch(/is not running/);
    expect(await docker.ok(['stats', '--no-stream', '--format', '{{.PIDs}}', 'renamed'])).toBe('0');
    await docker.ok(['start', 'renamed']);
    await docker.ok(['rename', 'renamed', 'busy']);
  });

  it('skein exec and logs: exit codes, both outputs, input', async () => {
    const ran = await skein('exec', 'busy', 'sh', '-c', 'echo out; echo err >&2; exit 7');
    expect(ran).toEqual({ code: 7, stdout: 'out\n', stderr: 'err\n' });
    expect((await skein('exec', 'busy', 'no-such-program')).code).toBe(127);
    const piped = await run(
      `${projectRoot}bin/skein`,
      ['-H', `unix://${socketOf('h1')}`, 'exec', '-i', 'busy', 'cat'],
      { input: 'typed\n' },
    );
    expect(piped.stdout).toBe('typed\n');
    await docker.ok(['run', '--name', 'other', 'box:1', 'sh', '-c', 'echo one; echo two']);
    expect((await skein('logs', '--tail', '1', 'other')).stdout).toBe('two\n');
    expect((await skein('start', '-a', 'other')).stdout).toBe('one\ntwo\n');
    expect((await skein('port', 'busy', '80')).stdout).toContain('0.0.0.0:8080\n');
    expect((await skein('rm', 'other')).stdout).toBe('other\n');
  });
});
