// Devices that a host describes in CDI files: what a request finds there, and what it is told when nothing fits.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SkeinError } from '../../../shared/errors.ts';
import type { DeviceRequest } from '../host_options.ts';
import { readDescription, requestedDevices } from './cdi.ts';

const asks = (change: Partial<DeviceRequest>): DeviceRequest[] => [
  { driver: 'cdi', count: 0, ids: [], capabilities: [], options: {}, ...change },
];

describe('CDI devices', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'cdi-'));
    const card = (name: string) => ({
      name,
      containerEdits: { deviceNodes: [{ path: `/dev/card${name}` }] },
    });
    const file = {
      cdiVersion: '0.6.0',
      kind: 'nvidia.com/gpu',
      devices: ['0', '1', 'all'].map(card),
      containerEdits: {
        env: ['CARDS=yes'],
        mounts: [{ hostPath: '/usr/lib/gl', containerPath: '/gl', options: ['ro', 'bind'] }],
        hooks: [{ hookName: 'createContainer', path: '/bin/true', args: ['true'] }],
      },
    };
    writeFileSync(join(folder, 'cards.json'), JSON.stringify(file));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('bring their nodes, and once what all devices of a file need', async () => {
    const edits = await requestedDevices(asks({ ids: ['nvidia.com/gpu=0', 'nvidia.com/gpu=1'] }), [folder]);
    expect(edits.nodes.map(({ target }) => target)).toEqual(['/dev/card0', '/dev/card1']);
    expect([edits.env, edits.mounts.length, edits.hooks.createContainer?.length]).toEqual([
      ['CARDS=yes'],
      1,
      1,
    ]);
  });

  it('are read from YAML too', async () => {
    const yaml =
      'node: &node { path: /dev/y }\nkind: y.com/card\ndevices:\n- name: "0"\n  containerEdits:\n    deviceNodes:\n    - <<: *node\n';
    writeFileSync(join(folder, 'y.yaml'), yaml);
    const edits = await requestedDevices(asks({ ids: ['y.com/card=0'] }), [folder]);
    expect(edits.nodes).toEqual([{ source: '/dev/y', target: '/dev/y', access: 'rwm' }]);
  });

  it.each([
    [{ count: -1 }, ['/dev/cardall']],
    [{ count: 2 }, ['/dev/card0', '/dev/card1']],
    [{ ids: ['1'] }, ['/dev/card1']],
  ])('--gpus %j', async (change, nodes) => {
    const edits = await requestedDevices(asks({ driver: '', capabilities: [['gpu']], ...change }), [folder]);
    expect(edits.nodes.map(({ target }) => target)).toEqual(nodes);
  });

  it('that nobody describes are an error that says what is missing', async () => {
    await expect(requestedDevices(asks({ ids: ['a.com/b=c'] }), [folder])).rejects.toThrow(
      `unresolvable CDI devices a.com/b=c: describe it in a file in ${folder}`,
    );
    await expect(
      requestedDevices(asks({ driver: '', count: -1, capabilities: [['gpu']] }), ['/no/such']),
    ).rejects.toThrow(
      'could not select device driver "" with capabilities: [[gpu]]: no CDI file describes nvidia.com/gpu',
    );
  });

  it('a file with anything in it is read or refused', async () => {
    const names = ['kind', 'devices', 'name', 'containerEdits', 'env', 'hooks', 'mounts', 'additionalGids'];
    const value = fc.letrec((tie) => ({
      any: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom<unknown>('a.b/c', '', 1, null, true),
        fc.array(tie('any'), { maxLength: 2 }),
        fc.dictionary(fc.constantFrom(...names), tie('any'), { maxKeys: 4 }),
      ),
    })).any;
    await fc.assert(
      fc.property(value, (file) => {
        try {
          expect(readDescription(file).kind).toContain('/');
        } catch (error) {
          expect(error).toBeInstanceOf(SkeinError);
        }
      }),
      { seed: 7, numRuns: 500 },
    );
  });
});
