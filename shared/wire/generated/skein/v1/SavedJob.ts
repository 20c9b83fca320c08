// Original file: proto/objects.proto


export interface SavedJob {
  'job'?: (string);
  'key'?: (string);
}

export interface SavedJob__Output {
  'job': (string);
  'key': (string);
}
