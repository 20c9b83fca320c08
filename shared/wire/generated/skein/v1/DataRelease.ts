// Original file: proto/data.proto


export interface DataRelease {
  'notes'?: (string)[];
}

export interface DataRelease__Output {
  'notes': (string)[];
}
