// Every kind of finding, with the words that follow the name of its subject in its title. `test/findings` has a row
// for each kind. Programs read the names of kinds, so a released one stays.
export const KINDS = {
  'node-absent': 'does not answer',
  'node-unexamined': 'was not examined',
  'node-twins': 'is two hosts',
  'node-cut-off': 'cannot reach the leader',

  'manager-unreachable': 'has trouble with a manager',
  'manager-behind': 'has trouble with a manager',
  'manager-count': 'has an unsafe number of managers',

  'disk-short': 'is short of disk space',
  'disk-hangs': 'has a disk that does not answer',
  'memory-short': 'is short of memory',
  'clock-wrong': 'has a wrong clock',
  'clocks-differ': 'has clocks that differ',
  'dates-ahead': 'has records that are dated ahead',
  'kernel-lacks': 'lacks a part of the kernel',
  'settings-unused': 'has settings that skeind does not use',
  'certificate-ends': 'has trouble with a certificate',

  'port-closed': 'has trouble with the network',
  'network-fault': 'has trouble with the network',

  'site-down': 'is down',
  'site-errors': 'answers with errors',

  'service-fault': 'has a fault',
  'job-fails': 'has failed runs',
  'job-hangs': 'has a run that hangs',
  'update-failed': 'has a failed update',
  'canary-waits': 'waits at a canary',
  'traefik-drops': 'drops requests in updates',
  'deploy-failed': 'has a failed deploy',

  'domain-fault': 'has trouble with HTTPS',
  'dns-hook-unusable': 'has trouble with HTTPS',

  'images-missing': 'lacks images',
  'image-lone': 'has its image on one node only',

  'data-awaited': 'waits for its data',
  'data-abandoned': 'was left behind',
  'data-split': 'has differing copies',
  'data-unused': 'has an unused copy of data',
  'data-drained': 'has data on a drained node',
  'plugin-silent': 'has a volume plugin that does not answer',

  'mirror-at-risk': 'has trouble with a mirror',
  'mirror-missing': 'lacks its mirror',
  'mirror-set-aside': 'has the disk of a former mirror',

  'backup-none': 'has data without a backup',
  'backup-gap': 'has data that backups leave out',
  'backup-paused': 'makes no backups',
  'backup-failed': 'has trouble with backups',
  'backup-damaged': 'has damaged backups',
  'restore-failed': 'has failed to restore a backup',
  'backup-running': 'has tasks that a backup has paused',

  'channel-none': 'has no channel for alerts',
  'channel-fails': 'takes no alerts',

  'grant-ends': 'has trouble with a grant',
  'grants-locked-out': 'has trouble with a grant',
} as const satisfies Record<string, string>;

export type Kind = keyof typeof KINDS;
