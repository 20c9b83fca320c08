// What the operator types about the mirror of the database.
import { homeOf } from '../../../manager/control/calls/data_moves.ts';
import { precondition } from '../../../manager/control/errors.ts';
import { siteOf } from '../../../manager/homes/whereabouts.ts';
import { beginEnd, beginMirror } from '../../../manager/mirrors/begin.ts';
import type { MirrorWriter } from '../../../manager/mirrors/next_record.ts';
import { choosePromotion, promote } from '../../../manager/mirrors/promote.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { MIB, MIRROR_LABEL, type Mirror } from '../../../shared/model/volumes/mirror.ts';
import { containerSpec, serviceSpec, taskSpec } from '../../support/objects.ts';
import { localContext } from '../machine/agent_process.ts';
import type { Host } from '../machine/host.ts';
import type { Ending, Terminal } from '../operator/terminal.ts';
import { VOLUME } from './disk_files.ts';

const SIZE_MIB = 256;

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
    return this.write(`volume mirror --size ${sizeBytes} ${to ? `--node ${to.name}` : ''}`, (on) => {
      const home = homeOf(on.tx, VOLUME, '');
      const node = to && siteOf(on.tx, to.nodeId);
      return beginMirror(on, { name: VOLUME, home, sizeBytes, node, isLabelled: false, author: 'operator' });
    });
  }

  off(): Promise<Ending> {
    return this.write('volume mirror --off', (on, record) =>
      record === undefined || record.isLabelled ? 'it cannot end' : beginEnd(on, record, 'operator'),
    );
  }

  promote({ name, nodeId }: Host): Promise<Ending> {
    return this.write(`volume promote --node ${name}`, (on, record) => {
      const choice = record ? choosePromotion({ view: on.tx, places: on.places }, record, nodeId) : 'no mirror';
      return typeof choice === 'string' ? choice : promote(on, choice);
    });
  }

  private write(text: string, work: (on: MirrorWriter, record: Mirror | undefined) => unknown) {
    const { world } = this.terminal.simulation;
    return this.terminal.type(text, ({ parts }) =>
      parts.store.update((tx) => {
        const record = [...tx.all('mirror')].find(({ state }) => state !== 'ended');
        const refusal = work({ tx, places: parts.volumes, random: world.random(`at ${world.now}`) }, record);
        if (typeof refusal === 'string') {
          throw precondition(refusal);
        }
      }),
    );
  }
}

function databaseSpec(isLabelled: boolean): ServiceSpec {
  const labels = { [MIRROR_LABEL]: `${SIZE_MIB}m` };
  const mount = { type: 'volume', source: VOLUME, target: '/var/lib/postgresql/data', readOnly: false } as const;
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
