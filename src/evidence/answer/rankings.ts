/** The ranking of answers from Yes to Altered, which picks the deciding answer among stamps, files or TAAs. */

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

type Ranked = (typeof byGravity)[number];

export const leastGraveFirst = (a: Ranked, b: Ranked): number => byGravity.indexOf(a) - byGravity.indexOf(b);
export const gravestFirst = (a: Ranked, b: Ranked): number => leastGraveFirst(b, a);
