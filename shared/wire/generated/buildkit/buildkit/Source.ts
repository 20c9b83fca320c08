// Original file: proto/buildkit/buildkit.proto


export interface Source {
  'address'?: (string);
  'options'?: ({[key: string]: string});
}

export interface Source__Output {
  'address': (string);
  'options': ({[key: string]: string});
}
