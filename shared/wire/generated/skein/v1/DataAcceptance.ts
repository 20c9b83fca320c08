// Original file: proto/objects.proto

export const DataAcceptance = {
  DATA_ACCEPTANCE_UNSPECIFIED: 'DATA_ACCEPTANCE_UNSPECIFIED',
  DATA_ACCEPTANCE_MARKED: 'DATA_ACCEPTANCE_MARKED',
  DATA_ACCEPTANCE_UNMARKED: 'DATA_ACCEPTANCE_UNMARKED',
  DATA_ACCEPTANCE_ANY: 'DATA_ACCEPTANCE_ANY',
} as const;

export type DataAcceptance =
  | 'DATA_ACCEPTANCE_UNSPECIFIED'
  | 0
  | 'DATA_ACCEPTANCE_MARKED'
  | 1
  | 'DATA_ACCEPTANCE_UNMARKED'
  | 2
  | 'DATA_ACCEPTANCE_ANY'
  | 3

export type DataAcceptance__Output = typeof DataAcceptance[keyof typeof DataAcceptance]
