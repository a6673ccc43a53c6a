/** The rankings of answers, such as from Yes to Altered. Each ranking picks the deciding answer in a different case: among stamps, TAAs or devices. */

import type { Answer } from './answer.js';

/**
 * How bad an answer is for the holder, from the least to the most grave, with the findings about a document among the answers.
 *
 * Of the stamps of one document, and of the files in a ZIP file, the gravest decides. Of several TAAs that do not object, the least grave
 * decides, because the TSA may have been with another TAA when one of them says No.
 */
export const byGravity = [
  'signedLater',
  'yes',
  'yesByAudits',
  'yesWithoutInterlock',
  'provisional',
  'valid',
  'noStamp',
  'noEvidence',
  'notShown',
  'notOpened',
  'unsupported',
  'contentMissing',
  'unreadable',
  'unstampedBytes',
  'cannotTell',
  'visibleSignature',
  'inDoubt',
  'no',
  'changed',
  'altered',
] as const;

/** Several devices that may each have made the token. A No comes last, because it says nothing against a token of another device. */
const ofDevices: readonly Answer[] = [
  'altered',
  'yes',
  'yesWithoutInterlock',
  'provisional',
  'inDoubt',
  'notShown',
  'no',
];

const inOrderOf =
  <T>(order: readonly T[]) =>
  (a: T, b: T): number =>
    order.indexOf(a) - order.indexOf(b);

export const leastGraveFirst = inOrderOf(byGravity);
export const gravestFirst = inOrderOf(byGravity.toReversed());
export const decidingDeviceFirst = inOrderOf(ofDevices);
