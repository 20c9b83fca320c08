// Original file: proto/advice.proto


export interface NodeForecast {
  'nodeId'?: (string);
  'hostname'?: (string);
  'before'?: (number);
  'stopped'?: (number);
  'started'?: (number);
}

export interface NodeForecast__Output {
  'nodeId': (string);
  'hostname': (string);
  'before': (number);
  'stopped': (number);
  'started': (number);
}
