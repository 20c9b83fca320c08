// Original file: proto/objects.proto


export interface BackupTarget {
  'repository'?: (string);
  'environment'?: ({[key: string]: string});
  'sshKey'?: (string);
  'knownHosts'?: (string);
  'caCert'?: (string);
}

export interface BackupTarget__Output {
  'repository': (string);
  'environment': ({[key: string]: string});
  'sshKey': (string);
  'knownHosts': (string);
  'caCert': (string);
}
