// Original file: proto/control.proto


export interface RebalanceServiceRequest {
  'ref'?: (string);
  'dryRun'?: (boolean);
}

export interface RebalanceServiceRequest__Output {
  'ref': (string);
  'dryRun': (boolean);
}
