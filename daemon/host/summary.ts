// What `docker info` tells about this host: kernel, system, runtime, and what is missing.
import { readFile } from 'node:fs/promises';
import { release } from 'node:os';
import { basename, join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { homeNamespace } from '../../worker/kernel/namespace.ts';
import { encryptionWarnings, missingForEncryption } from '../../worker/network/encryption/probe.ts';
import { hasVxlan, networkWarnings, probeKernel } from '../../worker/network/kernel_probe.ts';
import type { HostFacts } from '../../worker/runtime/host/host_facts.ts';
import type { HostFacts as ApiHostFacts } from '../api/backend.ts';
import type { NodeNetwork } from '../workload/node_network.ts';
import type { Host } from './host.ts';
import { HOST_PARTS, type HostPart } from '../../shared/doctor/host_parts.ts';

const NEEDED_CONTROLLERS = ['cpu', 'memory', 'pids'];

export type HostSummary = Omit<ApiHostFacts, 'description' | 'root' | 'balancer' | 'debug' | 'logDriver'> & {
  missingParts(): readonly HostPart[];
};

export interface HostSummaryDependencies {
  readonly clock: Clock;
  readonly host: Host;
  readonly network: Pick<NodeNetwork, 'hindrance' | 'warnings'>;
}

export async function readHostSummary(
  { clock, host, network }: HostSummaryDependencies,
  { execRoot }: { readonly execRoot: string },
): Promise<HostSummary> {
  const { facts, programs, appArmor } = host;
  const probePath = join(execRoot, 'probe-netns');
  const support = await probeKernel(clock, probePath);
  const encryption = encryptionWarnings(missingForEncryption(homeNamespace()));
  const system = await osRelease();
  const hostWarnings = [...warningsOf(facts), ...appArmorWarnings(host)];
  let { vxlan } = support;
  return {
    kernelVersion: release(),
    operatingSystem: system['PRETTY_NAME'] ?? 'Linux',
    osVersion: system['VERSION_ID'] ?? '',
    cgroupVersion: facts.cgroupMode === 'v2' ? '2' : '1',
    runtime: programs.name,
    otherRuntime: programs.other?.name,
    storageDriver: 'overlay2',
    controllers: facts.controllers,
    limitsSwap: facts.memorySwapLimit,
    initProgram: basename(facts.initPath ?? ''),
    securityOptions: [
      ...(appArmor.isOn ? ['name=apparmor'] : []),
      ...(facts.seccomp ? ['name=seccomp,profile=builtin'] : []),
      ...(host.remap === undefined ? [] : ['name=userns']),
      ...(facts.cgroupMode === 'v2' ? ['name=cgroupns'] : []),
    ],
    missingParts: () => {
      vxlan ||= hasVxlan(probePath);
      const has: Record<HostPart, boolean> = {
        vxlan,
        nftables: (network.hindrance ?? support.nftProblem) === '',
        cgroups: NEEDED_CONTROLLERS.every((name) => facts.controllers.has(name)),
        seccomp: facts.seccomp,
        esp: encryption.length === 0,
        ipvs: support.ipvs,
        init: facts.initPath !== undefined,
      };
      return HOST_PARTS.filter((part) => !has[part]);
    },
    warnings: () => {
      vxlan ||= hasVxlan(probePath);
      // Once the node has networks, they know better than the probe at the start.
      const nftProblem = network.hindrance ?? support.nftProblem;
      return [
        ...hostWarnings,
        ...networkWarnings({ ...support, vxlan, nftProblem }),
        ...encryption,
        ...network.warnings,
      ];
    },
  };
}

function appArmorWarnings({ appArmor: { hindrance } }: Host): readonly string[] {
  return hindrance === undefined ? [] : [`WARNING: AppArmor does not confine containers here: ${hindrance}`];
}

async function osRelease(): Promise<Readonly<Record<string, string>>> {
  try {
    const lines = (await readFile('/etc/os-release', 'utf8')).split('\n');
    return Object.fromEntries(
      lines.flatMap((line) => {
        const [, key, value] = /^(\w+)="?(.*?)"?$/.exec(line) ?? [];
        return key === undefined || value === undefined ? [] : [[key, value] as const];
      }),
    );
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') {
      return {};
    }
    throw error;
  }
}

function warningsOf(facts: HostFacts): string[] {
  const warnings: string[] = [];
  for (const controller of NEEDED_CONTROLLERS) {
    if (!facts.controllers.has(controller)) {
      warnings.push(
        `WARNING: no cgroup controller '${controller}': services with such a limit will be refused here`,
      );
    }
  }
  if (!facts.memorySwapLimit) {
    warnings.push('WARNING: No swap limit support');
  }
  if (!facts.seccomp) {
    warnings.push('WARNING: No seccomp support: containers run without a system call filter');
  }
  if (facts.initPath === undefined) {
    warnings.push('WARNING: no init program (tini): services with --init will be refused here');
  }
  return warnings;
}
