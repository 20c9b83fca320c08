// Original file: proto/objects.proto


export interface DataVersion {
  'id'?: (string);
  'number'?: (number);
}

export interface DataVersion__Output {
  'id': (string);
  'number': (number);
}
