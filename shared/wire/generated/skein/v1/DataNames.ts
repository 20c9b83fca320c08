// Original file: proto/data.proto


export interface DataNames {
  'names'?: (string)[];
  'asksForUse'?: (boolean);
}

export interface DataNames__Output {
  'names': (string)[];
  'asksForUse': (boolean);
}
