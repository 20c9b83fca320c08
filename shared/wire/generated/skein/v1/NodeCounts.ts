// Original file: proto/control.proto


export interface NodeCounts {
  'nodes'?: (number);
  'managers'?: (number);
  'reachableManagers'?: (number);
}

export interface NodeCounts__Output {
  'nodes': (number);
  'managers': (number);
  'reachableManagers': (number);
}
