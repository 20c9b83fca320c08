// Original file: proto/findings.proto


export interface ExamineRequest {
  'askerId'?: (string);
}

export interface ExamineRequest__Output {
  'askerId': (string);
}
