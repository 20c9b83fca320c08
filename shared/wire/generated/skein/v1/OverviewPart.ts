// Original file: proto/overview.proto


export interface OverviewPart {
  'json'?: (string);
}

export interface OverviewPart__Output {
  'json': (string);
}
