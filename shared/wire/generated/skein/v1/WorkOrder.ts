// Original file: proto/backup_steps.proto


export interface WorkOrder {
  'id'?: (string);
  'round'?: (number);
}

export interface WorkOrder__Output {
  'id': (string);
  'round': (number);
}
