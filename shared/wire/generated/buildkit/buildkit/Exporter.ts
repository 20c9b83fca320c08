// Original file: proto/buildkit/buildkit.proto


export interface Exporter {
  'type'?: (string);
  'options'?: ({[key: string]: string});
}

export interface Exporter__Output {
  'type': (string);
  'options': ({[key: string]: string});
}
