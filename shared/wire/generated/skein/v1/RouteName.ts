// Original file: proto/dispatcher.proto


export interface RouteName {
  'host'?: (string);
  'path'?: (string);
}

export interface RouteName__Output {
  'host': (string);
  'path': (string);
}
