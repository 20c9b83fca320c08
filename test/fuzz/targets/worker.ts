// Inputs of a node: images and their parts, DNS packets, netlink answers, and files and lines of the runtime and of
// containers.
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { decode, encode } from 'dns-packet';
import { readState } from '../../../daemon/node/state_file.ts';
import { metricValue } from '../../../worker/measures/metric_text.ts';
import { task } from '../../support/objects.ts';
import { parseDockerfile } from '../../../worker/dockerfile/parse.ts';
import { planStages } from '../../../worker/dockerfile/stages.ts';
import { readArchive } from '../../../worker/image/archive/archive.ts';
import { layOut } from '../../../worker/image/archive/archive_members.ts';
import { parseImageConfig, parseIndex, parseJson, parseManifest } from '../../../worker/image/documents.ts';
import { unpackLayer } from '../../../worker/image/layers/unpack.ts';
import { parseDestination, parseService } from '../../../worker/kernel/netlink/genetlink_ipvs.ts';
import {
  decodeAttributes,
  decodeError,
  decodeMessages,
  encodeMessage,
} from '../../../worker/kernel/netlink/netlink_message.ts';
import {
  decide,
  fitDatagram,
  isAnswerTo,
  parseQuery,
  udpResponse,
} from '../../../worker/network/dns/answer.ts';
import { decodeFile, encodeView } from '../../../worker/network/leaderless/view_files.ts';
import { viewOf } from '../../../worker/network/test/views.ts';
import { parseAnswer } from '../../../worker/runtime/conmon/conmon.ts';
import { parseState } from '../../../worker/runtime/state/state_file.ts';
import { LogParser } from '../../../worker/runtime/logs/cri_log.ts';
import { parseSeccompProfile, seccompFor } from '../../../shared/container/seccomp_profile.ts';
import { writeLongJson } from '../../../shared/long_json.ts';
import { encodeObject } from '../../../shared/wire/objects/objects.ts';
import { TaskDatabase } from '../../../worker/agent/task_database.ts';
import { silentLogger } from '../../../shared/log.ts';
import { type TestEntry, tarOf } from '../../support/images/tar.ts';
import { check, type FuzzTarget } from '../target.ts';

const DIGEST = `sha256:${'0'.repeat(64)}`;
const DESCRIPTOR = { mediaType: 'application/vnd.oci.image.layer.v1.tar', digest: DIGEST, size: 10 };
const MANIFEST = { schemaVersion: 2, config: DESCRIPTOR, layers: [DESCRIPTOR] };
const INDEX = {
  schemaVersion: 2,
  manifests: [{ ...DESCRIPTOR, platform: { architecture: 'amd64', os: 'linux' } }],
};
const CONFIG = {
  architecture: 'amd64',
  os: 'linux',
  created: '2024-01-01T00:00:00Z',
  config: { Cmd: ['a'], Env: ['a=b'], Labels: { a: 'b' }, Healthcheck: { Test: ['CMD', 'x'] } },
  rootfs: { type: 'layers', diff_ids: [DIGEST] },
  history: [{ created: '2024-01-01T00:00:00Z', created_by: 'x', empty_layer: true }],
};
const SECCOMP = {
  defaultAction: 'SCMP_ACT_ERRNO',
  defaultErrnoRet: 1,
  archMap: [{ architecture: 'SCMP_ARCH_X86_64', subArchitectures: ['SCMP_ARCH_X86'] }],
  syscalls: [
    {
      names: ['clone'],
      action: 'SCMP_ACT_ALLOW',
      args: [{ index: 0, value: 2 ** 63, valueTwo: 0, op: 'SCMP_CMP_MASKED_EQ' }],
      includes: { caps: ['CAP_KILL'], arches: ['amd64'], minKernel: '4.8' },
      excludes: { caps: ['CAP_SYS_ADMIN'] },
    },
  ],
};

const LAYER: readonly TestEntry[] = [
  { name: 'etc/', type: 'directory', mode: 0o755 },
  { name: 'etc/passwd', mode: 0o4755, uid: 5, content: 'root:x:0:0' },
  { name: 'etc/link', type: 'symbolic-link', linkName: '../../../../etc/passwd' },
  { name: 'etc/hard', type: 'hard-link', linkName: 'etc/passwd' },
  { name: 'etc/.wh.gone' },
  { name: 'pipe', type: 'fifo' },
  { name: 'x'.repeat(120), attributes: new Map([['user.a', Buffer.from('b')]]), content: 'long' },
];

/** Runs in an empty directory. Nothing may appear outside of it. */
async function contained(run: (directory: string) => Promise<void>): Promise<void> {
  const outer = await mkdtemp(join(tmpdir(), 'skt-fuzz-'));
  const inner = join(outer, 'inner');
  await mkdir(inner);
  try {
    await run(inner);
  } finally {
    const names = await readdir(outer);
    await rm(outer, { recursive: true, force: true });
    check(names.join() === 'inner', `something was written outside: ${names.join()}`);
  }
}

function images(): readonly FuzzTarget[] {
  const signal = new AbortController().signal;
  const json = (name: string, seed: object, run: (input: Buffer) => unknown): FuzzTarget => ({
    name,
    form: 'json',
    seeds: () => [Buffer.from(`\n${JSON.stringify(seed)}`)],
    run,
  });
  return [
    json('image manifest', MANIFEST, (input) => parseManifest(parseJson(input, 'm'), 'm')),
    json('image index', INDEX, (input) => parseIndex(parseJson(input, 'i'), 'i')),
    json('image config', CONFIG, (input) => parseImageConfig(input, 'c')),
    {
      name: 'layer',
      form: 'bytes',
      seeds: () => [tarOf(LAYER), tarOf(LAYER.slice(0, 2)), tarOf(LAYER.slice(6))],
      run: (input) =>
        contained(async (directory) => {
          await unpackLayer(Readable.from([input]), directory, signal);
        }),
    },
    {
      name: 'image archive',
      form: 'bytes',
      seeds: () => {
        const docker = tarOf([
          {
            name: 'manifest.json',
            content: JSON.stringify([{ Config: 'c.json', RepoTags: ['a:1'], Layers: ['l.tar'] }]),
          },
          { name: 'c.json', content: JSON.stringify(CONFIG) },
          { name: 'l.tar', content: 'x' },
        ]);
        const oci = tarOf([
          { name: 'index.json', content: JSON.stringify(INDEX) },
          { name: `blobs/sha256/${'0'.repeat(64)}`, content: JSON.stringify(MANIFEST) },
        ]);
        const compressed = ['xz', 'bzip2', 'zstd'].map((program) =>
          execFileSync(program, ['-c'], { input: docker }),
        );
        return [docker, oci, gzipSync(docker), ...compressed];
      },
      run: (input) =>
        contained(async (directory) => {
          await readArchive(await layOut(Readable.from([input]), directory, signal));
        }),
    },
  ];
}

function network(): readonly FuzzTarget[] {
  const query = (name: string, type: 'A' | 'PTR') =>
    encode({ id: 7, type: 'query', questions: [{ name, type }] });
  const attribute = (type: number, value: string) => ({ type, value: Buffer.from(value) });
  return [
    {
      name: 'DNS query',
      form: 'bytes',
      seeds: () => [query('web', 'A'), query('tasks.web', 'A'), query('1.0.0.10.in-addr.arpa', 'PTR')],
      run: (input) => {
        const packet = parseQuery(input);
        if (packet !== undefined) {
          decide(packet, [], 1);
          const answer = udpResponse(packet, [], 0);
          fitDatagram(packet, answer);
          decode(answer);
        }
        isAnswerTo(query('web', 'A'), input);
      },
    },
    {
      name: 'netlink answer',
      form: 'bytes',
      seeds: () => [
        encodeMessage(
          {
            label: 'link',
            type: 16,
            flags: 0,
            fixed: Buffer.alloc(16),
            attributes: [attribute(3, 'eth0\0')],
          },
          1,
        ),
        encodeMessage(
          {
            label: 'error',
            type: 2,
            flags: 0x200,
            fixed: Buffer.alloc(20),
            attributes: [attribute(1, 'why\0')],
          },
          2,
        ),
        encodeMessage(
          {
            label: 'ipvs',
            type: 30,
            flags: 0,
            fixed: Buffer.alloc(4),
            attributes: [{ type: 1, value: [attribute(6, 'rr\0')] }],
          },
          3,
        ),
      ],
      // The kernel writes complete attributes. A short one must cause an error, never a wrong value.
      run: (input) => {
        for (const message of decodeMessages(input)) {
          for (const read of [decodeError, parseService, parseDestination]) {
            try {
              read(message);
            } catch (error) {
              check(error instanceof RangeError, `threw ${String(error)}`);
            }
          }
          decodeAttributes(message.payload, 16);
        }
      },
    },
  ];
}

function runtime(): readonly FuzzTarget[] {
  let root = '';
  return [
    {
      name: 'container log line',
      form: 'text',
      seeds: () => [
        Buffer.from('2024-01-01T00:00:00.123456789Z stdout F hello'),
        Buffer.from('2024-01-01T00:00:00.1+01:00 stderr P hel'),
      ],
      run: (input) => {
        const parser = new LogParser();
        return [...parser.add(input), ...parser.end()];
      },
    },
    {
      name: "monitor's answer",
      form: 'text',
      seeds: () => [Buffer.from('{"pid": 123}'), Buffer.from('{"pid": -1, "message": "no such file"}')],
      run: (input) => parseAnswer(input.toString()),
    },
    {
      name: 'container state',
      form: 'text',
      seeds: () => [Buffer.from('{"id":"x","taskId":"t","pid":5,"startTicks":9,"createdAt":1}')],
      run: (input) => parseState(input.toString()),
    },
    {
      name: 'seccomp profile',
      form: 'json',
      seeds: () => [Buffer.from(`\n${JSON.stringify(SECCOMP)}`)],
      run: (input) => {
        const host = { machine: 'x86_64', kernelRelease: '6.1.0', capabilities: ['CAP_KILL'] };
        return writeLongJson(seccompFor(parseSeccompProfile(input.toString()), host));
      },
    },
    {
      name: 'node state file',
      form: 'text',
      seeds: () => [
        Buffer.from(
          JSON.stringify({
            listenAddress: '0.0.0.0:2377',
            advertiseAddress: '10.0.0.1:2377',
            dataPathAddress: '10.0.0.1',
            interfaces: { '10.0.0.1': 'eth0' },
            managers: [{ nodeId: 'a', address: '10.0.0.1:2377' }],
          }),
        ),
      ],
      run: (input) => readState(input.toString(), 'node.json'),
    },
    {
      name: 'kept view',
      form: 'text',
      seeds: () => [Buffer.from(encodeView(viewOf([], 'net', '10.5.0.0/24', [])))],
      run: (input) => decodeFile(input.toString()),
    },
    {
      name: 'metrics of a service',
      form: 'text',
      seeds: () => [Buffer.from('# TYPE jobs gauge\njobs{q="a\\"",r="b"} 1e3 17\njobs 2\n')],
      run: (input) => {
        const value = metricValue(input.toString(), { kind: 'sum', name: 'jobs', labels: [] }) ?? 0;
        check(Number.isFinite(value) && value >= 0, 'the leader would refuse this value');
      },
    },
    {
      name: 'task database',
      form: 'bytes',
      seeds: async () => {
        root = await mkdtemp(join(tmpdir(), 'skt-fuzz-'));
        return [Buffer.from(encodeObject('task', task({ id: 't'.repeat(25) })))];
      },
      run: async (input) => {
        await mkdir(join(root, 'tasks'), { recursive: true });
        await writeFile(join(root, 'tasks', 't'.repeat(25)), input);
        await new TaskDatabase({ log: silentLogger }, { root }).load();
      },
      close: () => rm(root, { recursive: true, force: true }),
    },
  ];
}

function builds(): readonly FuzzTarget[] {
  const dockerfile =
    'ARG A=b\nFROM $A AS c\nRUN --mount=from=d,target=/e <<F\ng\nF\nFROM c\nCOPY --from=0 "h" \\\n i\n';
  const options = { buildArgs: new Map(), labels: {}, target: '', platform: new Map() };
  return [
    {
      name: 'dockerfile',
      form: 'text',
      seeds: () => [Buffer.from(dockerfile)],
      run: (input) => planStages(parseDockerfile(input.toString()), options),
    },
  ];
}

export function workerTargets(): readonly FuzzTarget[] {
  return [...images(), ...builds(), ...network(), ...runtime()];
}
