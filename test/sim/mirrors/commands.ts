// What the operator types about the mirror of the database.
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { MIB, MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import type { MirrorRequest } from '../../../shared/protocol/mirrors.ts';
import { containerSpec, serviceSpec, taskSpec } from '../../support/objects.ts';
import { localContext } from '../machine/agent_process.ts';
import type { Host } from '../machine/host.ts';
import type { Ending, Terminal } from '../operator/terminal.ts';
import { VOLUME } from './disk_files.ts';

const SIZE_MIB = 256;
const NO_CHANGE: MirrorRequest = {
  name: VOLUME,
  from: '',
  sizeBytes: 0,
  node: '',
  isEnd: false,
  isForced: false,
  author: 'operator',
};

export class MirrorCommands {
  private readonly terminal: Terminal;
  private sizeBytes = SIZE_MIB * MIB;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
  }

  deploy(isLabelled: boolean): Promise<Ending> {
    return this.terminal.type(`service create${isLabelled ? ', with the label' : ''}`, ({ control }) =>
      control.createService({ spec: databaseSpec(isLabelled) }, localContext()),
    );
  }

  grow(): Promise<Ending> {
    this.sizeBytes += SIZE_MIB * MIB;
    return this.mirror();
  }

  mirror(to?: Host): Promise<Ending> {
    const { sizeBytes } = this;
    return this.change(`--size ${sizeBytes} ${to ? `--node ${to.name}` : ''}`, {
      sizeBytes,
      node: to?.nodeId ?? '',
    });
  }

  off(): Promise<Ending> {
    return this.change('--off', { isEnd: true });
  }

  promote({ name, nodeId }: Host): Promise<Ending> {
    return this.terminal.type(`volume promote --node ${name}`, ({ control }) =>
      control.promoteMirror({ name: VOLUME, node: nodeId, dryRun: false }, localContext()),
    );
  }

  use(node: string): Promise<Ending> {
    return this.terminal.type(`volume use --node ${node} ${VOLUME}`, ({ control }) =>
      control.useData({ names: [VOLUME], node, dryRun: false }, localContext()),
    );
  }

  private change(flags: string, request: Partial<MirrorRequest>): Promise<Ending> {
    return this.terminal.type(`volume mirror ${flags}`, async ({ control }) =>
      control.changeMirror({ ...NO_CHANGE, ...request }, localContext()),
    );
  }
}

function databaseSpec(isLabelled: boolean): ServiceSpec {
  const labels = { [MIRROR_LABEL]: `${SIZE_MIB}m` };
  const mount = {
    type: 'volume',
    source: VOLUME,
    target: '/var/lib/postgresql/data',
    readOnly: false,
  } as const;
  return serviceSpec({
    name: 'db',
    mode: { kind: 'replicated', replicas: 1 },
    task: taskSpec({
      container: containerSpec({
        image: 'postgres:16',
        mounts: [{ ...mount, ...(isLabelled && { volume: { labels, noCopy: false } }) }],
      }),
      restart: { condition: 'any', delayMs: 1_000, maxAttempts: 0 },
    }),
  });
}
