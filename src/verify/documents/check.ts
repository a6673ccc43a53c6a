/** Checks time-stamped documents: is each token for its document, and was the clock of its TSA vouched for? */

import type { TaiNs } from '../../time/types.js';
import { unitName } from '../answer/tsa-name.js';
import { carriedCertificates, checkSignature, isNamed, type TimeStampToken } from '../time-stamp-token.js';
import { examineFile } from './examine.js';
import { forgedToken, type TokenJudge } from './judge.js';
import { algorithmNotJudged, outcomes } from './outcomes.js';
import { documentFinder, isCadesName, isTokenName, mayBeDetached } from './pairing.js';
import { isCovered, type CheckRow, type Outcome } from './rows.js';
import type { DocumentFile } from './source.js';
import { isStamp, type FoundStamp } from './stamp.js';

/** The options of `checkDocuments`: the period whose stamps are checked, and a callback for progress. */
export interface CheckOptions {
  /** Leaves out the stamps before this instant, but only those that are for their document and of a TSA in the evidence. */
  readonly from?: TaiNs | null;
  /** The same for the stamps from this instant on. */
  readonly until?: TaiNs | null;
  readonly onProgress?: (filesDone: number) => void;
}

/**
 * Yields a row for each stamp, and for everything that could not be checked. Token files and CAdES files come first, because a
 * document needs no stamp of its own if one of them covers it.
 * @throws only what `judge` throws
 */
export async function* checkDocuments(
  files: readonly DocumentFile[],
  judge: TokenJudge,
  options: CheckOptions = {},
): AsyncGenerator<CheckRow, void> {
  const documentsOf = documentFinder(files);
  const asked = files.filter(({ isNeighbour }) => isNeighbour !== true);
  const ordered = [isTokenName, isCadesName, (name: string) => !mayBeDetached(name)].flatMap((isNext) =>
    asked.filter(({ name }) => isNext(name)),
  );
  const stampedBeside = new Set<string>();
  for (const [index, file] of ordered.entries()) {
    for (const finding of await examineFile(file, () => documentsOf(file))) {
      if (isStamp(finding)) {
        if (finding.document !== undefined) stampedBeside.add(finding.document);
        const row = await judgeStamp(file.name, finding, judge, options);
        if (row !== null) yield row;
      } else if (!(stampedBeside.has(file.name) && lacksOnlyStamp(finding)))
        yield plainRow(file.name, finding);
    }
    options.onProgress?.(index + 1);
  }
}

const lacksOnlyStamp = (outcome: Outcome): boolean =>
  outcome === outcomes.noStamp || outcome === outcomes.notPdf || outcome.answer === 'unstampedBytes';

const plainRow = (file: string, { answer, reason }: Outcome): CheckRow => ({
  file,
  document: null,
  kind: null,
  time: null,
  tsa: null,
  device: null,
  knownAt: null,
  answer,
  reason,
  isExtended: false,
});

/** @returns null if the period hides the stamp */
async function judgeStamp(
  file: string,
  stamp: FoundStamp,
  judge: TokenJudge,
  { from, until }: CheckOptions,
): Promise<CheckRow | null> {
  const { kind, token, bytes, time, fault, document = null, isExtended = false } = stamp;
  const rowOf = (outcome: Outcome, tsa: string | null = null): CheckRow => ({
    ...plainRow(file, outcome),
    document,
    kind,
    time,
    isExtended,
    tsa: tsa ?? claimedName(token),
  });
  if (fault !== null && fault.answer !== 'notShown') return rowOf(fault);
  const mayBeHidden = fault === null && ((from != null && time < from) || (until != null && time >= until));
  if (mayBeHidden && (await judge.knowsSigner?.(token)) === true) return null;
  const verdict = await judge(token, bytes);
  if (verdict === null) return rowOf(outcomeWithoutEvidence(token, fault));
  const { answer, tsa, device, knownAt } = verdict;
  if (mayBeHidden && answer !== 'altered') return null;
  return { ...rowOf(fault !== null && isCovered(answer) ? fault : verdict, tsa), device, knownAt };
}

function outcomeWithoutEvidence(token: TimeStampToken, fault: Outcome | null): Outcome {
  const signature = checkSignature(token, []);
  if (signature === 'wrong') return forgedToken;
  return (
    fault ?? (typeof signature === 'object' ? algorithmNotJudged(signature.notJudged) : outcomes.noEvidence)
  );
}

const claimedName = (token: TimeStampToken): string | null =>
  unitName(carriedCertificates(token).find((one) => isNamed(token.signer, one)));
