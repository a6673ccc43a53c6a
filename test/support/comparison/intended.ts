/**
 * Lists the differences from the last release that are intended. Any other difference fails `npm run compare`. ./intended-difference.ts
 * explains the parts of an entry. Empty this list when `LAST_RELEASE` is set to a newer release.
 */

import { posix } from 'node:path';
import { isUnderOtherName } from '../verifier/folders/contents.js';
import { movesAgainstDocument, type MoveKind } from '../verifier/folders/moves.js';
import type { OwnKind } from '../verifier/folders/own-documents.js';
import { has, type Reader } from '../verifier/folders/readers.js';
import { originOf, truthOf, type KeptDocument } from '../verifier/folders/scene.js';
import {
  changesBetween,
  type DocumentDifference,
  type DocumentResult,
  type DocumentSituation,
} from './difference.js';
import { fromEachTo, intend, type IntendedDifference } from './intended-difference.js';
import type { StoryName } from './stories.js';

/** The release that the list is about. */
export const INTENDED_SINCE = '68ad96e2a';

const folder = (
  kept: readonly OwnKind[],
  sent: readonly MoveKind[] = [],
  seed = 1,
  reader: Reader = 'an evidence file, roots and CRLs',
): StoryName => ({
  kind: 'folders',
  seed,
  outline: { reader, kept, sent },
});

const forgery = (kind: MoveKind, seed?: number, reader?: Reader): StoryName =>
  folder(['a signed PDF'], [kind], seed, reader);

const GOOD = ['yes', 'provisional', 'valid'] as const;
const FAILING = ['noEvidence', 'notShown', 'inDoubt'] as const;
const JUDGED = [...GOOD, ...FAILING] as const;
/** The lines of stamp files that count for no document. */
const STRAY = ['contentMissing', 'noStamp', 'unreadable'] as const;

const isMadeBy = ({ scene, file }: DocumentSituation, ...kinds: readonly (MoveKind | OwnKind)[]): boolean =>
  kinds.some((kind) => kind === originOf(scene, file)?.kind);

const hasMove = ({ scene }: DocumentSituation, kind: MoveKind): boolean =>
  scene.sent.some((move) => move.kind === kind);

/** The reader's document that the line is about, or against which the line's file was sent. */
function documentOf({ scene, file }: DocumentSituation): KeptDocument | undefined {
  const origin = originOf(scene, file);
  if (origin === undefined || !('target' in origin)) return origin;
  return origin.kind in movesAgainstDocument ? origin.target : undefined;
}

/** That document, and the reader's copies of it. */
function copiesOf(situation: DocumentSituation): readonly KeptDocument[] {
  const { contents } = documentOf(situation) ?? {};
  return situation.scene.documents.filter((other) => other.contents === contents);
}

const isAttacked = (situation: DocumentSituation): boolean =>
  situation.scene.sent.some(
    ({ kind, target }) => kind in movesAgainstDocument && copiesOf(situation).includes(target),
  );

const hasStampElsewhere = ({ files }: KeptDocument): boolean =>
  new Set(Object.keys(files).map((path) => posix.dirname(path))).size > 1;

/** A stamp file for the line's bytes, or a copy of those bytes, lies in another folder. */
const spansFolders = (situation: DocumentSituation): boolean =>
  isAttacked(situation) || copiesOf(situation).length > 1 || copiesOf(situation).some(hasStampElsewhere);

const nameOf = (path: string): string => posix.basename(path).replace(/\..*/, '');

/** A stamp file in another folder bears the name of the line's file. */
const hasNamesakeStamp = ({ scene, file }: DocumentSituation): boolean =>
  truthOf(scene)
    .keys()
    .some(
      (path) =>
        /\.(tsr|p7s)$/.test(path) &&
        nameOf(path) === nameOf(file) &&
        posix.dirname(path) !== posix.dirname(file),
    );

const filesIn = ({ rows = [] }: DocumentResult): string => rows.map(({ file }) => file).join();

const hasOtherStamps = ({ released, current }: DocumentDifference): boolean =>
  filesIn(released) !== filesIn(current);

const says = ({ reasonCodes = [], rows = [] }: DocumentResult, ...codes: readonly string[]): boolean =>
  [...reasonCodes, ...rows.flatMap((row) => row.reasonCodes ?? [])].some((code) => codes.includes(code));

const warns = ({ warnings = [] }: DocumentResult, code: string): boolean =>
  warnings.some((warning) => warning.code === code);

const same = (answers: readonly string[]) => answers.map((answer) => ({ before: answer, after: answer }));

const partUnderOtherName = intend({
  changelog: 'now dates it only under the ending of its format',
  subject: 'document',
  circumstances: ({ scene, file }) => {
    const contents = truthOf(scene).get(file);
    return contents !== undefined && isUnderOtherName(file, contents);
  },
  verdicts: fromEachTo(JUDGED, ['cannotTell', ...JUDGED]),
  change: ({ current }) => says(current, 'PART_UNDER_OTHER_NAME'),
  example: folder(['CAdES under a false name']),
  neighbours: [folder(['a text in CAdES', 'a PDF with validation data'])],
});

const filesInFalseZip = intend({
  changelog: partUnderOtherName.changelog,
  subject: 'document',
  circumstances: (situation) =>
    isMadeBy(situation, 'a ZIP file appended to a PDF', 'a ZIP file in an unsigned attribute'),
  verdicts: fromEachTo(['absent'], ['noStamp', 'inPeriod']),
  change: ({ file }) => file.includes('.zip/'),
  example: forgery('a ZIP file appended to a PDF'),
  neighbours: [folder(['a stamped ZIP file'])],
});

const coverWithoutToken = intend({
  changelog: 'A stamp now covers another only if it has hashed that token',
  subject: 'document',
  circumstances: (situation) =>
    isMadeBy(
      situation,
      'a PDF whose token was exchanged',
      'a signed PDF whose token was exchanged',
      'CAdES whose token was exchanged',
    ),
  verdicts: [...fromEachTo(GOOD, ['inDoubt']), ...same(['yes', 'valid'])],
  change: ({ released, current }) =>
    says(released, 'COVERED_BY_LATER_STAMP', 'ADD_CRL') &&
    !says(current, 'COVERED_BY_LATER_STAMP', 'ADD_CRL'),
  example: forgery('a PDF whose token was exchanged', 2),
  neighbours: [folder(['a PDF that was renewed before its key was stolen'])],
});

const STAMP_OF_CRL = 'a forged text, and a stamp of the reader’s CRL';

const stampedCrl = intend({
  changelog: 'A folder in which a token matches one of your CRLs or evidence files',
  subject: 'document',
  circumstances: (situation) =>
    situation.scene.reader === 'an evidence file and a loose CRL' && hasMove(situation, STAMP_OF_CRL),
  verdicts: [...fromEachTo(['yes'], ['inDoubt']), ...same(['yes', 'contentMissing'])],
  change: ({ fields, current }) =>
    says(current, 'TSA_KEY_REVOKED') || fields.join() === 'rows' || warns(current, 'stolenKey'),
  example: forgery(STAMP_OF_CRL, 2, 'an evidence file and a loose CRL'),
  neighbours: [forgery('a forged text', 1, 'an evidence file and a loose CRL')],
});

const embeddedCopy = intend({
  changelog: "added LibreOffice's embedded copy",
  subject: 'document',
  circumstances: (situation) => isMadeBy(situation, 'a new embedded copy for LibreOffice'),
  verdicts: fromEachTo(JUDGED, ['changed']),
  change: () => true,
  example: forgery('a new embedded copy for LibreOffice'),
  neighbours: [folder(['a PDF with validation data'])],
});

const PADDED = 'an undone edit, and so much padding that viewers repair the PDF';

const paddedRevision = intend({
  changelog: 'whose later revision is followed by a kilobyte of white space',
  subject: 'document',
  circumstances: (situation) => isMadeBy(situation, PADDED),
  verdicts: fromEachTo(JUDGED, ['cannotTell']),
  change: ({ current }) => says(current, 'PDF_AMBIGUOUS'),
  example: forgery(PADDED),
  neighbours: [folder(['a PDF with validation data'])],
});

const textAroundBlock = intend({
  changelog: 'a CAdES file in PEM with other text around its block',
  subject: 'document',
  circumstances: (situation) => isMadeBy(situation, 'a second block in CAdES as PEM'),
  verdicts: fromEachTo(JUDGED, ['unstampedBytes']),
  change: () => true,
  example: forgery('a second block in CAdES as PEM'),
  neighbours: [folder(['a text in CAdES'])],
});

const unlistedEntry = intend({
  changelog: 'whose directory disagrees with its entries',
  subject: 'document',
  circumstances: (situation) => isMadeBy(situation, 'a ZIP entry that is not listed'),
  verdicts: [
    ...fromEachTo([...JUDGED, 'inPeriod'], ['absent']),
    ...fromEachTo(['absent'], ['unreadable', 'inPeriod']),
  ],
  change: () => true,
  example: forgery('a ZIP entry that is not listed'),
  neighbours: [folder(['a text and its token in a ZIP file'])],
});

const twoNames = intend({
  changelog: 'a ZIP entry with two different names',
  subject: 'document',
  circumstances: (situation) =>
    isMadeBy(
      situation,
      'a ZIP entry with another local name',
      'a ZIP entry with another Unicode path',
      'a ZIP entry with two Unicode paths',
      'a ZIP entry with a zero byte in its name',
    ),
  // A name now ends at its zero byte.
  verdicts: [
    ...fromEachTo([...JUDGED, 'absent'], ['unreadable', 'absent']),
    ...fromEachTo(['absent', 'inPeriod'], ['absent', 'inPeriod']),
  ],
  change: ({ file, current }) => current.answer !== 'absent' || file.includes('\0'),
  example: forgery('a ZIP entry with another local name'),
  neighbours: [folder(['a text and its token in a ZIP file'])],
});

const withoutOtherFolders = folder(['a signed PDF', 'a text with a detached signature']);

/** No good document fails. */
const stampsOfOtherFolders = intend({
  changelog: 'A stamp from another folder counts only if it is good and adds no warning',
  subject: 'document',
  circumstances: spansFolders,
  verdicts: [
    ...fromEachTo([...FAILING, 'altered', 'unreadable'], JUDGED),
    ...same([...GOOD, 'altered', 'changed']),
  ],
  change: hasOtherStamps,
  example: folder(['a signed PDF'], ['a forged stamp']),
  neighbours: [withoutOtherFolders],
});

const editShownElsewhere = intend({
  changelog: stampsOfOtherFolders.changelog,
  subject: 'document',
  circumstances: (situation) =>
    isMadeBy(situation, 'a PDF with a token, a new amount and a new token') &&
    copiesOf(situation).some(hasStampElsewhere),
  verdicts: fromEachTo(['changed'], JUDGED),
  change: hasOtherStamps,
  example: folder(['a PDF with a token, a new amount and a new token']),
  neighbours: [folder(['a PDF with a token, a new amount and a new token'], [], 2)],
});

const linesOfStampFiles = intend({
  changelog: 'Otherwise it gets a line of its own',
  subject: 'document',
  circumstances: (situation) => /\.(tsr|p7s)$/.test(situation.file) && spansFolders(situation),
  verdicts: [
    ...fromEachTo([...STRAY, 'absent'], [...STRAY, 'absent']),
    ...fromEachTo(['absent', 'inPeriod'], ['absent', 'inPeriod']),
  ],
  change: () => true,
  example: folder(['a signed PDF'], ['a forged stamp']),
  neighbours: [withoutOtherFolders],
});

const ambiguousNames = intend({
  changelog: 'A name accuses only where it is unambiguous',
  subject: 'document',
  circumstances: hasNamesakeStamp,
  verdicts: fromEachTo(['altered'], ['noStamp']),
  change: ({ released }) => says(released, 'OTHER_FILE_MATCHES'),
  example: folder(['a draft whose name has a token for an older file']),
  neighbours: [folder(['a text with a detached signature'])],
});

const periodsOfNames = intend({
  changelog: 'A document also appears in the period of a stamp file of its name in any other folder',
  subject: 'document',
  circumstances: (situation) => situation.hasPeriod && hasNamesakeStamp(situation),
  verdicts: fromEachTo(['absent'], ['inPeriod']),
  change: () => true,
  example: folder(['a text that was edited and stamped again'], [], 9),
  neighbours: [folder(['a text with a detached signature'])],
});

/** The reader's stamped documents keep their periods. */
const periodsOfSentFiles = intend({
  changelog: stampsOfOtherFolders.changelog,
  subject: 'document',
  circumstances: (situation) =>
    situation.hasPeriod &&
    isAttacked(situation) &&
    (documentOf(situation)?.path !== situation.file || documentOf(situation)?.stamps.length === 0),
  verdicts: fromEachTo(['inPeriod'], ['absent']),
  change: () => true,
  example: folder(['a draft without a stamp'], ['a forged stamp', 'a later stamp'], 4),
  neighbours: [folder(['a text with a token'])],
});

const copyOfStampedCrl = intend({
  changelog: stampedCrl.changelog,
  subject: 'document',
  circumstances: (situation) => isMadeBy(situation, 'the current CRL') && hasMove(situation, STAMP_OF_CRL),
  verdicts: fromEachTo(['absent'], [...JUDGED, 'inPeriod']),
  change: () => true,
  example: folder(['a signed PDF'], [STAMP_OF_CRL, 'the current CRL', 'the current CRL']),
  neighbours: [forgery('the current CRL')],
});

/** The names of the innermost fields that differ, such as `reason` for a row's reason too. */
const innerFields = ({ released, current }: DocumentDifference): ReadonlySet<string> =>
  new Set(changesBetween(released, current).map((change) => /(\w*):/.exec(change)?.[1] ?? ''));

const changesOnly = (difference: DocumentDifference, ...fields: readonly string[]): boolean =>
  innerFields(difference).isSubsetOf(new Set(fields));

const ALL_LINES = [...JUDGED, ...STRAY, 'altered', 'changed', 'cannotTell'];

const hasRoots = ({ scene }: DocumentSituation): boolean => has(scene.reader, 'roots');
const withoutRoots = folder(['a signed PDF'], [], 1, 'an evidence file');

const dateOfRevocations = intend({
  changelog: 'Each Valid says as of when revocation is known',
  subject: 'document',
  circumstances: hasRoots,
  verdicts: same(ALL_LINES),
  change: (difference) => changesOnly(difference, 'reason') && says(difference.current, 'VALID_UNTIL'),
  example: folder(['a signed PDF'], [], 1, 'roots and CRLs'),
  neighbours: [withoutRoots],
});

const missingCertificate = intend({
  changelog: 'A reason names the missing certificate',
  subject: 'document',
  circumstances: () => true,
  verdicts: same(ALL_LINES),
  change: (difference) =>
    changesOnly(difference, 'reason', 'text', 'tsa', 'certificateEnds') &&
    (says(difference.current, 'NO_TRUSTED_ROOT', 'CA_CERTIFICATE_MISSING') ||
      warns(difference.current, 'unverifiedRevocation')),
  example: forgery('a forged text', 4, 'roots and CRLs'),
  neighbours: [],
});

const youngerThanCrl = intend({
  changelog: 'A current CRL clears a stamp that is younger than the list',
  subject: 'document',
  circumstances: hasRoots,
  verdicts: [...fromEachTo(FAILING, ['valid']), ...same(ALL_LINES)],
  change: ({ released, current }) =>
    says(released, 'ADD_CRL_AFTER') || (says(current, 'STAMP_OF_ZIP') && !says(released, 'STAMP_OF_ZIP')),
  example: folder(['a signed PDF'], ['a namesake with a token'], 1, 'roots and CRLs'),
  neighbours: [withoutRoots],
});

/** The Valid has a date, so its document no longer lies in every period. */
const periodOfYoungerStamp = intend({
  changelog: youngerThanCrl.changelog,
  subject: 'document',
  circumstances: (situation) =>
    situation.hasPeriod &&
    hasRoots(situation) &&
    isMadeBy(
      situation,
      'a copy with a later token',
      'a namesake with a token',
      'a forged text with a genuine stamp on its token',
      'a forged text in a stamped ZIP file',
      'text appended to a PDF that is stamped again',
    ),
  verdicts: fromEachTo(['inPeriod'], ['absent']),
  change: () => true,
  example: folder(['a stamped PDF'], ['a namesake with a token'], 1, 'roots and CRLs'),
  neighbours: [withoutRoots],
});

const revocationJudged = intend({
  changelog: youngerThanCrl.changelog,
  subject: 'document',
  circumstances: () => true,
  verdicts: same(ALL_LINES),
  change: (difference) =>
    innerFields(difference).has('isRevocationJudged') &&
    changesOnly(difference, 'reason', 'isRevocationJudged') &&
    !changesBetween(difference.released, difference.current).some((change) =>
      change.endsWith('true -> false'),
    ),
  example: folder(['a renewed PDF'], [], 2, 'an evidence file'),
  neighbours: [],
});

const unverifiableList = intend({
  changelog: 'A list that cannot be verified and would revoke a token',
  subject: 'document',
  circumstances: (situation) => hasMove(situation, 'a forged revocation'),
  verdicts: same(GOOD),
  change: ({ current }) => warns(current, 'unverifiedRevocation'),
  example: forgery('a forged revocation'),
  neighbours: [forgery('a forged clean CRL')],
});

const fetchedForEveryToken = intend({
  changelog: 'starts from the certificate that the TAA has registered',
  subject: 'document',
  circumstances: ({ scene }) => scene.reader.endsWith('fetched CRLs'),
  verdicts: fromEachTo(['yes', ...FAILING], ['inDoubt']),
  change: ({ current }) => says(current, 'TSA_KEY_REVOKED'),
  example: forgery('a forged text', 5, 'an evidence file, roots and fetched CRLs'),
  neighbours: [forgery('a forged text', 5)],
});

export const intendedDifferences: readonly IntendedDifference[] = [
  partUnderOtherName,
  filesInFalseZip,
  coverWithoutToken,
  stampedCrl,
  embeddedCopy,
  paddedRevision,
  textAroundBlock,
  unlistedEntry,
  twoNames,
  stampsOfOtherFolders,
  editShownElsewhere,
  linesOfStampFiles,
  ambiguousNames,
  periodsOfNames,
  dateOfRevocations,
  missingCertificate,
  youngerThanCrl,
  periodOfYoungerStamp,
  revocationJudged,
  periodsOfSentFiles,
  copyOfStampedCrl,
  unverifiableList,
  fetchedForEveryToken,
];
