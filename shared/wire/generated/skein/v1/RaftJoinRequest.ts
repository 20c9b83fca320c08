// Original file: proto/raft_membership.proto


export interface RaftJoinRequest {
  'address'?: (string);
  'attempt'?: (string);
  'readsCompactLog'?: (boolean);
  'keepsHomes'?: (boolean);
  'keepsMarks'?: (boolean);
}

export interface RaftJoinRequest__Output {
  'address': (string);
  'attempt': (string);
  'readsCompactLog': (boolean);
  'keepsHomes': (boolean);
  'keepsMarks': (boolean);
}
