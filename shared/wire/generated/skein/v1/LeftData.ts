// Original file: proto/advice.proto


export interface LeftData {
  'text'?: (string);
  'replaced'?: (string);
}

export interface LeftData__Output {
  'text': (string);
  'replaced': (string);
}
