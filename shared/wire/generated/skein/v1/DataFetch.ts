// Original file: proto/backup_steps.proto


export interface DataFetch {
  'name'?: (string);
  'labels'?: ({[key: string]: string});
  'options'?: ({[key: string]: string});
  'snapshotId'?: (string);
  'path'?: (string);
  'isNew'?: (boolean);
}

export interface DataFetch__Output {
  'name': (string);
  'labels': ({[key: string]: string});
  'options': ({[key: string]: string});
  'snapshotId': (string);
  'path': (string);
  'isNew': (boolean);
}
