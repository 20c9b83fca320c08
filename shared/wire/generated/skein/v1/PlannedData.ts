// Original file: proto/rollouts.proto


export interface PlannedData {
  'isSecret'?: (boolean);
  'id'?: (string);
  'sourceId'?: (string);
  'labels'?: ({[key: string]: string});
}

export interface PlannedData__Output {
  'isSecret': (boolean);
  'id': (string);
  'sourceId': (string);
  'labels': ({[key: string]: string});
}
