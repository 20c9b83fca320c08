// Original file: proto/dispatcher.proto


export interface RouteReplica {
  'taskId'?: (string);
  'address'?: (string);
  'port'?: (number);
}

export interface RouteReplica__Output {
  'taskId': (string);
  'address': (string);
  'port': (number);
}
