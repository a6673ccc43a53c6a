/**
 * Nodes up to release 0.11.0 state some facts only in their sentences. This module reads those sentences into the fields that later nodes
 * send, so that no other code depends on a wording. The patterns describe released programs, and never follow a change of today's texts.
 */

import type { ErrorFacts, MissingHistory } from './errors.js';
import type { DoubtWarning, FindingFacts, LinkFault, PeerFault, ShutDowns } from './findings.js';

/** The facts in an error's detail, such as `SIGNER_SUSPENDED: …`. */
export function readOlderError(reason: string, detail: string): ErrorFacts {
  return {
    refusal: reason === 'COMMAND_REFUSED' ? (/^([A-Z][A-Z0-9_]*)(?::|$)/.exec(detail)?.[1] ?? null) : null,
    missingHistory: reason === 'CATCHING_UP' ? readMissingHistory(detail) : null,
  };
}

function readMissingHistory(detail: string): MissingHistory | null {
  if (detail.startsWith('this node is still fetching old records')) return { kind: 'fetching' };
  if (detail.startsWith('this node lacks old records, and no member')) return { kind: 'noSource' };
  const progress = /of past audits: (\d+) of (\d+) records are read/.exec(detail);
  return progress && { kind: 'indexing', read: Number(progress[1]), size: Number(progress[2]) };
}

/** The facts in a warning, a note, or the detail of an impairment. */
export function readOlderFinding(message: string): FindingFacts {
  const code = /^([A-Z_]+): /.exec(message)?.[1] ?? '';
  const unheard = /^nothing is heard from ([^\s:]+): (.*)/s.exec(message);
  if (unheard !== null) return { code, peer: unheard[1] ?? '', kind: readPeerFault(unheard[2] ?? '') };
  const peer = /^the link from (\S+) to /.exec(message)?.[1];
  if (peer !== undefined) return { code, peer, kind: readOlderLinkFault(message) };
  return { code, peer: '', kind: doubtWarnings.find(([start]) => message.startsWith(start))?.[1] ?? '' };
}

/** @param error the message of the peer's error, as in `UNREACHABLE: what grpc-js says. The remedy` */
function readPeerFault(error: string): PeerFault {
  const isSilence = /^(UNREACHABLE|DEADLINE_EXCEEDED|SHUTTING_DOWN|CANCELLED)/.test(error);
  // The remedy of UNREACHABLE mentions certificates whatever the cause is.
  const cause = error.replace(/\. Check (that the node runs, its|the) address.*$/, '');
  return isSilence && !/certificate|handshake|\bSSL\b/i.test(cause) ? 'unheard' : 'refused';
}

export function readOlderLinkFault(problem: string): LinkFault {
  const fault = /^the link from \S+ to \S+ (.*)/.exec(problem)?.[1];
  if (fault === undefined) return 'silentClock';
  if (fault.startsWith('is slow')) return 'unsteady';
  if (fault.startsWith('passes small messages')) return 'losesLargeMessages';
  return fault.startsWith('fails, because two processes') ? 'sharedName' : 'passesNothing';
}

const doubtWarnings: readonly (readonly [start: string, DoubtWarning])[] = [
  ['Earlier doubts are unknown', 'notEntered'],
  ['The recovery may have lost doubts', 'notReviewed'],
  ['Proposed doubts: ', 'proposed'],
  ['Doubts without an end: ', 'lasting'],
];

/** An older node has a note with the identity of each of the first five TSAs, and one more note that counts the others. */
export function readOlderShutDowns(notes: readonly { subject: string; message: string }[]): ShutDowns {
  const names = notes
    .filter(({ subject }) => subject === 'TSA_SHUT_DOWN')
    .map(({ message }) => /taa:\/\/[^/\s]+\/client\/([\w.-]*[\w-])/.exec(message)?.[1]);
  return {
    tsas: names.filter((name) => name !== undefined),
    hasUnnamed: names.includes(undefined),
    othersEndedBefore: false,
  };
}
