// Original file: proto/advice.proto

export const Verdict = {
  VERDICT_UNSPECIFIED: 'VERDICT_UNSPECIFIED',
  VERDICT_CHOSEN: 'VERDICT_CHOSEN',
  VERDICT_POSSIBLE: 'VERDICT_POSSIBLE',
  VERDICT_REFUSED: 'VERDICT_REFUSED',
} as const;

export type Verdict =
  | 'VERDICT_UNSPECIFIED'
  | 0
  | 'VERDICT_CHOSEN'
  | 1
  | 'VERDICT_POSSIBLE'
  | 2
  | 'VERDICT_REFUSED'
  | 3

export type Verdict__Output = typeof Verdict[keyof typeof Verdict]
