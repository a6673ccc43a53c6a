/**
 * The structured fields that a node's status carries beside the message of each finding, so that `taactl doctor` and the console need not
 * parse messages.
 */

/** What is wrong with the link from a peer. */
export type LinkFault =
  | 'passesNothing'
  | 'losesLargeMessages'
  | 'unsteady'
  /** Two processes run under the name of one end of the link. */
  | 'sharedName'
  /** TCP passes, but the peer does not answer the datagrams of the clock. */
  | 'silentClock';

/** Why a node has heard nothing from a peer for a minute: the peer does not answer, or turns the node away, as for its certificate. */
export type PeerFault = 'unheard' | 'refused';

/** The warnings about doubts that the console words itself. */
export type DoubtWarning = 'notEntered' | 'notReviewed' | 'proposed' | 'lasting';

/** A finding as a monitor of the node states it. */
export interface NodeWarning {
  /** Cause and remedy, for people. */
  readonly message: string;
  /** The code of the journal, where that is more exact than the subject: for example, `DISK_SLOW` under the subject `disk`. */
  readonly code?: string;
  /** The other end of a link. */
  readonly peer?: string;
  readonly kind?: LinkFault | PeerFault | DoubtWarning;
}

/** A warning whose sentence begins with its code, as in the journal. */
export const codedWarning = (code: string, sentence: string): NodeWarning => ({
  code,
  message: `${code}: ${sentence}`,
});

/** The facts of a finding as they travel. Each is empty if it does not apply, and a later release may send other kinds. */
export interface FindingFacts {
  readonly code: string;
  readonly peer: string;
  readonly kind: string;
}

export const encodeFacts = ({ code = '', peer = '', kind }: NodeWarning): FindingFacts => ({
  code,
  peer,
  kind: kind ?? '',
});

export interface ShutDowns {
  /** The names of the TSAs that their owners have shut down. */
  readonly tsas: readonly string[];
  /** Every other TSA that has lost its lease had lost it before one of these shutdowns, without a loss of service. */
  readonly othersEndedBefore: boolean;
}
