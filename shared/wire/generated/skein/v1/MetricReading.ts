// Original file: proto/figures.proto


export interface MetricReading {
  'query'?: (string);
  'value'?: (number | string);
}

export interface MetricReading__Output {
  'query': (string);
  'value': (number);
}
