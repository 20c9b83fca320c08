import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { planOf, serverOf, type VolumeOptions, volumeProblem } from './volume_options.ts';

describe('the options of the local volume driver', () => {
  it.each<readonly [VolumeOptions, string]>([
    [{ colour: 'blue' }, 'invalid option: "colour"'],
    [{ type: 'nfs', o: 'addr=nas' }, 'missing required option: "device"'],
    [{ type: 'tmpfs', device: '' }, 'missing required option: "device"'],
    [{ device: '/srv' }, 'missing required option: "type"'],
    [{ o: 'bind' }, 'missing required option: "type"'],
    [{ type: 'none', device: '/srv' }, 'type "none" needs o=bind'],
    [{ type: 'none', device: 'srv', o: 'bind' }, 'invalid device "srv"'],
    [{ type: 'none', device: '/srv', o: 'bind,uid=7' }, 'does not take the option "uid"'],
    [{ type: 'nfs', device: '/export', o: 'addr=nas' }, 'invalid device "/export"'],
    [{ type: 'nfs', device: ':/export', o: 'rw' }, 'o=addr=SERVER'],
    [{ type: 'cifs', device: 'nas/share', o: 'username=a' }, 'invalid device "nas/share"'],
    [{ size: 'much' }, "invalid size: 'much'"],
    [{ type: 'nfs', device: ':/x', o: 'addr=nas', size: '1g' }, 'option "size"'],
  ])('refuses %j', (options, problem) => {
    expect(volumeProblem('local', options)).toContain(problem);
    expect(volumeProblem('acme/blocks', options)).toBeUndefined();
  });

  it.each<readonly [VolumeOptions, ReturnType<typeof planOf>]>([
    [{}, { sizeBytes: 0 }],
    [{ size: '1.5g' }, { sizeBytes: 1_610_612_736 }],
    [
      { type: 'tmpfs', device: 'tmpfs', o: 'size=100m,uid=1000,noexec' },
      {
        sizeBytes: 0,
        fileSystem: { type: 'tmpfs', device: 'tmpfs', flags: ['noexec'], data: ['size=100m', 'uid=1000'] },
      },
    ],
    [
      { type: 'none', device: '/srv/data', o: 'bind,ro' },
      { sizeBytes: 0, fileSystem: { type: 'bind', device: '/srv/data', flags: ['bind', 'ro'], data: [] } },
    ],
    [
      { type: 'nfs', device: ':/export/{{.Task.Slot}}', o: 'addr=nas,rw,nfsvers=4,_netdev' },
      {
        sizeBytes: 0,
        fileSystem: {
          type: 'nfs',
          device: ':/export/{{.Task.Slot}}',
          flags: ['rw'],
          data: ['addr=nas', 'nfsvers=4'],
        },
      },
    ],
    [
      { type: 'cifs', device: '//nas/share', o: 'username=a,password=x,,y,vers=3.0' },
      {
        sizeBytes: 0,
        fileSystem: {
          type: 'cifs',
          device: '//nas/share',
          flags: [],
          data: ['username=a', 'password=x,y', 'vers=3.0'],
        },
      },
    ],
  ])('reads %j', (options, plan) => {
    expect(volumeProblem('', options)).toBeUndefined();
    expect(planOf({ options })).toEqual(plan);
  });

  it.each([
    [{ type: 'nfs', device: ':/x', o: 'addr=10.0.0.9' }, '10.0.0.9'],
    [{ type: 'nfs4', device: 'nas.example:/x', o: '' }, 'nas.example'],
    [{ type: 'nfs', device: '[fd00::9]:/x', o: '' }, 'fd00::9'],
    [{ type: 'cifs', device: '//nas/share', o: 'username=a' }, 'nas'],
    [{ type: 'ext4', device: '/dev/sdb1', o: '' }, undefined],
  ])('knows the server of %j', (options, server) => {
    const { fileSystem } = planOf({ options });
    expect(fileSystem && serverOf(fileSystem)).toBe(server);
  });

  it('reads any text without losing an option', async () => {
    const word = fc.string({ maxLength: 12 }).map((text) => text.replaceAll(',', ''));
    await fc.assert(
      fc.property(
        fc.constantFrom('nfs', 'cifs', 'tmpfs', 'none', 'x'),
        fc.array(word),
        word,
        (type, words, device) => {
          const options = { type, device, o: words.join(',') };
          volumeProblem('local', options);
          const { fileSystem } = planOf({ options });
          const kept = [...(fileSystem?.flags ?? []), ...(fileSystem?.data ?? [])].join(',');
          return words.every((one) => ['', 'defaults'].includes(one) || kept.includes(one));
        },
      ),
      { seed: 1 },
    );
  });
});
