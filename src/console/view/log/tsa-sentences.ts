/**
 * The console's English sentences for the records about a TSA. The state machine's own descriptions of the record types call a TSA a "device",
 * and cannot be reworded, because released state machine code must not change.
 */

import type { Child } from '../html.js';

/** @param tsa the names of the TSAs that the record is about @param node the node that wrote the record */
type Sentence = (tsa: Child, node: Child) => Child;

export const tsaSentences: Readonly<Record<string, Sentence>> = {
  registration: (tsa) => [tsa, ' was registered.'],
  deregistration: (tsa) => ['The registration of ', tsa, ' was taken back before its first audit.'],
  devicePolicy: (tsa) => ['The audit policy of ', tsa, ' was replaced.'],
  tokenUrl: (tsa) => ['The URL at which ', tsa, ' is audited by token was replaced.'],
  credential: (tsa) => ['A key of ', tsa, ' was added, suspended, restored, or reported as compromised.'],
  units: (tsa) => ['The time-stamping units of ', tsa, ' were replaced.'],
  stopOrder: (tsa) => [tsa, ' was ordered to stop issuing.'],
  holdRelease: (tsa) => ['People confirmed the staff after a recovery, and ended the hold on ', tsa, '.'],
  stopAcknowledgement: (tsa) => [tsa, ' acknowledged a stop order, with its signature.'],
  tokenFault: (tsa) => [tsa, ' reported that it wrote wrong times into tokens.'],
  unitReport: (tsa) => [tsa, ' reported which of its time-stamping units are not registered.'],
  wrongTokens: (tsa) => [
    'The agent of ',
    tsa,
    ' withheld tokens with wrong times, while the TSA answered no probe.',
  ],
  tokenList: (tsa) => [tsa, ' recorded the hashes of tokens that it had issued.'],
  tokenQuota: (tsa) => ['The number of tokens that ', tsa, ' may record was set.'],
  listPublication: (tsa) => [
    'The subscriber allowed or ended the publication of the token lists of ',
    tsa,
    '.',
  ],
  sessionOpened: (tsa, node) => [tsa, ' opened a session with ', node, '.'],
  sessionClosed: (tsa, node) => ['The session of ', tsa, ' with ', node, ' ended.'],
  standing: (tsa) => [
    'The state of ',
    tsa,
    ' was recorded, because its units or its group changed, or it is not being audited.',
  ],
  noticeAcknowledgement: (tsa) => [
    tsa,
    ' acknowledged a notice and all earlier notices, with its signature.',
  ],
  coverageChoice: (tsa) => ['Public evidence for ', tsa, ' was switched on or off.'],
  heldKeys: (tsa) => ['The keys of the time-stamping units that ', tsa, ' has from now on were recorded.'],
  ntpKeyIssued: (tsa) => ['A person was given the NTP key of ', tsa, '.'],
  ntpServed: (tsa) => [tsa, ' took time by NTP. This record sums up one UTC day.'],
};
