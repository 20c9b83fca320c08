// Original file: proto/raft_membership.proto


export interface ElectedLeader {
  'address'?: (string);
}

export interface ElectedLeader__Output {
  'address': (string);
}
