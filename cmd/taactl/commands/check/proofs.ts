/** `taactl check --save-proof`: writes the evidence of each document into one file beside it. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { equalBytes } from '#base/bytes.js';
import { max } from '#base/time/arithmetic.js';
import { freeTextIn } from '#operations/auditor/evidence/free-text.js';
import { codeOf, messageOf } from '#base/thrown.js';
import { writeKeepingMode } from '#platform/files/atomic-file.js';
import type { TaiNs } from '#base/time/types.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { bilingual, untranslated, type Bilingual } from '#evidence/messages/text.js';
import { asClauses, explainRefusal } from '#evidence/messages/render.js';
import { cannotProveCurrent } from '#evidence/messages/sentences/covered.js';
import { repeatedFields } from '#evidence/reasons/repeated-fields.js';
import { deservesProof, type CheckedDocument } from '#verifier/documents/check.js';
import { proofPathOf, type Folder } from '#verifier/documents/folder.js';
import { MAX_STAMPS_OF_PROOF } from '#verifier/documents/limits.js';
import { addTo } from '#verifier/documents/names.js';
import type { FoundStamp } from '#verifier/documents/stamp.js';
import { decodeProofFile, encodeProofFile } from '#evidence/proof/file.js';
import { isFinal, isLoss, shownBy, type Shown } from '#evidence/proof/proof-worth.js';
import { keepEarlierProof } from './earlier-proof.js';
import type { Evidence, ProofSource } from './evidence.js';

const READABLE_FOR_ALL = 0o644;

export interface SavedProof {
  readonly file: string;
  /** Why it was not written; null if it was. */
  readonly failure: Bilingual | null;
  /** Where the earlier proof was kept, because the new one shows less; null if nothing was lost. */
  readonly earlierFile: string | null;
  /** Whether it alone gives a final yes or no for each of its stamps, or their TAA has closed and has left no better evidence. */
  readonly isSettled: boolean;
  readonly saveAgainAt: TaiNs | null;
  /** A TAA has closed, and its final export or its archive can complete the file. */
  readonly needsFinalEvidence: boolean;
  /** What people wrote into its records. */
  readonly freeText: readonly string[];
}

/** Passes the documents on, and reports each proof. An altered document gets none, and keeps the one that it has. */
export async function* savingProofs(
  checked: AsyncIterable<CheckedDocument>,
  folder: Folder,
  evidence: Evidence & ProofSource,
  onProof: (proof: SavedProof) => void,
): AsyncGenerator<CheckedDocument, void> {
  const ofZips = new Map<string, FoundStamp[]>();
  for await (const document of checked) {
    yield document;
    const { file, stamps } = document;
    if (!deservesProof(document)) continue;
    const path = proofPathOf(file, folder);
    if (!folder.zips.has(folder.containers.get(file) ?? file))
      onProof(await saveProof(path, stamps, evidence));
    else if ((ofZips.get(path)?.length ?? 0) <= MAX_STAMPS_OF_PROOF)
      for (const stamp of stamps) addTo(ofZips, path, stamp);
  }
  for (const [path, stamps] of ofZips) onProof(await saveProof(path, stamps, evidence));
}

async function saveProof(
  file: string,
  stamps: readonly FoundStamp[],
  { refused, partsFor, newPools, possiblyOld }: Evidence & ProofSource,
): Promise<SavedProof> {
  const failed = (failure: Bilingual): SavedProof => ({
    file,
    failure,
    earlierFile: null,
    isSettled: false,
    saveAgainAt: null,
    needsFinalEvidence: false,
    freeText: [],
  });
  if (refused.get(file)?.isPartlyUsed === true)
    return failed(
      bilingual(
        'the file of that name also holds evidence of another TAA; add the --genesis of that TAA',
        '同じ名前のファイルに、別の TAA の証拠も入っています。その TAA の --genesis を追加してください',
      ),
    );
  // It may be the only copy of another TAA's evidence, or no proof at all.
  if (refused.has(file))
    return failed(
      bilingual(
        'a file of that name does not verify; move it away first',
        '同じ名前の、検証できないファイルがあります。先に移動してください',
      ),
    );
  if (!existsSync(dirname(file)))
    return failed(
      bilingual(
        'the name of its folder is not in UTF-8; rename the folder',
        'フォルダ名が UTF-8 ではありません。名前を変更してください',
      ),
    );
  if (stamps.length > MAX_STAMPS_OF_PROOF)
    return failed(
      bilingual(
        `it would hold more than ${MAX_STAMPS_OF_PROOF} stamps; unpack the ZIP file first`,
        `タイムスタンプが ${MAX_STAMPS_OF_PROOF} 個を超えます。先に ZIP ファイルを展開してください`,
      ),
    );
  const entries = [];
  try {
    for (const { token, bytes } of stamps) entries.push({ token, files: await partsFor(token, bytes) });
  } catch (error) {
    if (error instanceof EvidenceNotReady) return failed(asClauses(error.reasons, 'holder'));
    throw error;
  }
  const old = possiblyOld();
  if (old !== null) return failed(cannotProveCurrent(old.node));
  const proven = entries.filter(({ files }) => files.length > 0);
  if (proven.length === 0)
    return failed(
      bilingual('there is no evidence for its stamps', 'タイムスタンプについての証拠がありません'),
    );
  // What is said about the file must hold for somebody who has nothing else.
  const pools = newPools();
  let proof: Uint8Array;
  let earlierFile: string | null = null;
  try {
    const earlier = existsSync(file) ? readFileSync(file) : undefined;
    // This run may have seen only some stamps of the earlier proof, such as those of one period in a ZIP file.
    proof = encodeProofFile(proven, earlier);
    const { refusal } = pools.add(proof);
    if (refusal !== null) return failed(explainRefusal(refusal));
    const isUnchanged = earlier !== undefined && equalBytes(earlier, proof);
    if (earlier !== undefined && !isUnchanged) {
      const tokens = proven.map(({ token }) => token);
      const earlierPools = newPools();
      earlierPools.add(earlier);
      const before = shownBy(earlier, earlierPools, tokens);
      const after = shownBy(proof, pools, tokens);
      if (before.some((shown, i) => isLoss(shown, after[i] as Shown)))
        earlierFile = await keepEarlierProof(file, earlier, before, READABLE_FOR_ALL);
    }
    if (!isUnchanged) await writeKeepingMode(file, proof, READABLE_FOR_ALL);
  } catch (error) {
    if (codeOf(error) === 'ENAMETOOLONG')
      return failed(
        bilingual(
          'the name of the proof file would be too long for the file system; shorten the name of the document',
          '証明ファイルの名前が、ファイルシステムの上限を超えます。文書の名前を短くしてください',
        ),
      );
    return failed(untranslated(messageOf(error)));
  }
  const verdicts = proven.map(({ token }) => pools.verdictFor(token));
  const needsFinalEvidence = verdicts.some(
    (verdict) => repeatedFields(verdict?.reasons ?? []).needsFinalEvidence === true,
  );
  const dates = verdicts.flatMap((verdict) => verdict?.askAgainAt ?? []);
  return {
    file,
    failure: null,
    earlierFile,
    needsFinalEvidence,
    isSettled: !needsFinalEvidence && verdicts.every(isFinal),
    saveAgainAt: dates.length === 0 ? null : dates.reduce(max),
    freeText: [
      ...new Set(
        decodeProofFile(proof)
          .files.flatMap(freeTextIn)
          .map(({ text }) => text),
      ),
    ],
  };
}
