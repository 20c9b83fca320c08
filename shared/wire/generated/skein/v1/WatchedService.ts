// Original file: proto/rollouts.proto


export interface WatchedService {
  'name'?: (string);
  'isChanged'?: (boolean);
}

export interface WatchedService__Output {
  'name': (string);
  'isChanged': (boolean);
}
