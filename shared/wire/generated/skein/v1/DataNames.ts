// Original file: proto/data.proto


export interface DataNames {
  'names'?: (string)[];
}

export interface DataNames__Output {
  'names': (string)[];
}
