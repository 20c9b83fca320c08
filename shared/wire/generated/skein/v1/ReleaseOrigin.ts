// Original file: proto/rollouts.proto


export interface ReleaseOrigin {
  'folder'?: (string);
  'repository'?: (string);
  'commit'?: (string);
  'isModified'?: (boolean);
}

export interface ReleaseOrigin__Output {
  'folder': (string);
  'repository': (string);
  'commit': (string);
  'isModified': (boolean);
}
