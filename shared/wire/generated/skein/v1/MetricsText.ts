// Original file: proto/figures.proto


export interface MetricsText {
  'text'?: (string);
}

export interface MetricsText__Output {
  'text': (string);
}
