// Original file: proto/buildkit/buildkit.proto


export interface BuildAnswer {
  'facts'?: ({[key: string]: string});
}

export interface BuildAnswer__Output {
  'facts': ({[key: string]: string});
}
