// Original file: proto/data.proto


export interface Abandonment {
  'text'?: (string);
  'isDatabase'?: (boolean);
}

export interface Abandonment__Output {
  'text': (string);
  'isDatabase': (boolean);
}
