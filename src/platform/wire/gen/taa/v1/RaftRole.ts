// Original file: proto/taa/v1/admin.proto

export const RaftRole = {
  RAFT_ROLE_UNSPECIFIED: 'RAFT_ROLE_UNSPECIFIED',
  /**
   * Follows a leader, or waits for one.
   */
  RAFT_ROLE_FOLLOWER: 'RAFT_ROLE_FOLLOWER',
  /**
   * Asks whether it would win an election, without starting a new term.
   */
  RAFT_ROLE_PRE_CANDIDATE: 'RAFT_ROLE_PRE_CANDIDATE',
  /**
   * Asks for votes in a new term.
   */
  RAFT_ROLE_CANDIDATE: 'RAFT_ROLE_CANDIDATE',
  /**
   * Was elected by a majority, and appends to the log.
   */
  RAFT_ROLE_LEADER: 'RAFT_ROLE_LEADER',
} as const;

export type RaftRole =
  | 'RAFT_ROLE_UNSPECIFIED'
  | 0
  /**
   * Follows a leader, or waits for one.
   */
  | 'RAFT_ROLE_FOLLOWER'
  | 1
  /**
   * Asks whether it would win an election, without starting a new term.
   */
  | 'RAFT_ROLE_PRE_CANDIDATE'
  | 2
  /**
   * Asks for votes in a new term.
   */
  | 'RAFT_ROLE_CANDIDATE'
  | 3
  /**
   * Was elected by a majority, and appends to the log.
   */
  | 'RAFT_ROLE_LEADER'
  | 4

export type RaftRole__Output = typeof RaftRole[keyof typeof RaftRole]
