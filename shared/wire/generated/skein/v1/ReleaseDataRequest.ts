// Original file: proto/data.proto


export interface ReleaseDataRequest {
  'names'?: (string)[];
  'node'?: (string);
  'dryRun'?: (boolean);
}

export interface ReleaseDataRequest__Output {
  'names': (string)[];
  'node': (string);
  'dryRun': (boolean);
}
