// skein swarm update: changes the settings of the whole swarm.
import { doubtsAboutDnsKeys } from '../../shared/api/acme_keys.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../errors.ts';
import { ACME_KEY_FLAGS, readAcmeKeys } from './acme_keys.ts';
import { changeSwarm } from './change.ts';
import { changeSpec, SPEC_FLAGS } from './flags.ts';
import { FRONT_FLAGS, withFront } from './front.ts';
import { HTTPS_FLAGS, withHttps } from './https.ts';
import { fetchUnlockKey, unlockInstructions } from './unlock_instructions.ts';
import { PRIVILEGE_FLAGS, withPrivileges } from './privileges.ts';
import { LOG_KEEP_FLAGS, withLogKeep } from './log_keep.ts';

const FLAGS = {
  ...SPEC_FLAGS,
  ...PRIVILEGE_FLAGS,
  ...HTTPS_FLAGS,
  ...ACME_KEY_FLAGS,
  ...FRONT_FLAGS,
  ...LOG_KEEP_FLAGS,
};

export const command = defineCommand({
  usage: 'swarm update [OPTIONS]',
  summary: 'Update the swarm',
  examples: [
    ['swarm update --task-history-limit 2', 'keep two dead tasks of each slot'],
    ['swarm update --log-keep 30d --log-keep-size 4g', 'keep the logs of removed tasks for a month'],
    ['swarm update --autolock=true', 'restarted managers wait for the key that this prints'],
    ['swarm update --cert-expiry 720h', 'give node certificates thirty days'],
    ['swarm update --allow-privilege devices', 'let services use --device'],
    ['swarm update --trusted-proxy 192.0.2.0/24', 'believe what a CDN there says about clients'],
    ['swarm update --acme-email YOUR_ADDRESS', "get the certificates of domains from Let's Encrypt"],
    ['swarm update --acme-dns dns_cf --acme-dns-keys-file cf.env', 'also for wildcards, by DNS'],
  ],
  flags: FLAGS,
  args: { min: 0, max: 0 },
  async run({ api, stdin, stdout, stderr }, { flags, changed }) {
    const names = Object.keys(FLAGS).filter((name): name is keyof typeof FLAGS => name in FLAGS);
    if (!names.some((name) => changed(name))) {
      throw new UsageError('nothing to update: give at least one option');
    }
    const keys = await readAcmeKeys(flags, stdin);
    const Spec = await changeSwarm(api, async (present) => {
      const spec = await withLogKeep(api, withPrivileges(withFront(present, flags, changed), flags), flags);
      return { ...(await changeSpec(await withHttps(spec, flags, changed), flags, changed)), ...keys };
    });
    for (const doubt of doubtsAboutDnsKeys(keys.AcmeKeys?.DNS ?? '')) {
      stderr.write(`WARNING: --acme-dns-keys-file: ${doubt}\n`);
    }
    stdout.write('Swarm updated.\n');
    if (flags.autolock && Spec.EncryptionConfig?.AutoLockManagers !== true) {
      stdout.write(unlockInstructions(await fetchUnlockKey(api)));
    }
    return 0;
  },
});
