// Original file: proto/control.proto


export interface Page {
  'after'?: (string);
  'limit'?: (number);
  '_after'?: "after";
  '_limit'?: "limit";
}

export interface Page__Output {
  'after'?: (string);
  'limit'?: (number);
  '_after'?: "after";
  '_limit'?: "limit";
}
