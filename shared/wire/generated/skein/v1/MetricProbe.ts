// Original file: proto/figures.proto


export interface MetricProbe {
  'taskId'?: (string);
  'port'?: (number);
  'path'?: (string);
  'queries'?: (string)[];
}

export interface MetricProbe__Output {
  'taskId': (string);
  'port': (number);
  'path': (string);
  'queries': (string)[];
}
