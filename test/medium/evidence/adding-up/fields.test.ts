/**
 * Tests the verifier by removing, doubling or replacing the fields of every kind of evidence file. The verifier must ignore the changed
 * file, or conclude nothing new from it.
 */

import test from 'ava';
import { decodeEvidenceFile, encodeEvidenceFile } from '#evidence/coverage/file.js';
import { recogniseEvidence } from '#evidence/file-kinds.js';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { carriedCertificates } from '#evidence/time-stamp-token.js';
import { withEachFieldChanged } from '../../../support/answers/adding-up/fields.js';
import { brokenLaws, Reader } from '../../../support/answers/adding-up/laws.js';
import { proofOf, readToken, withCompressedKey } from '../../../support/answers/adding-up/served-tsa.js';
import { worlds, type Dispute } from '../../../support/answers/adding-up/worlds.js';
import { runs } from '../../../support/runs.js';

/** Files that a sender has made himself, with the certificate of the token in another encoding, and as it is. */
function selfMade(file: Uint8Array, { token }: Dispute): readonly Uint8Array[] {
  const [{ der }] = carriedCertificates(readToken(token)) as unknown as [{ der: Uint8Array }];
  return [withCompressedKey(der), der].flatMap((certificate) => {
    if (recogniseEvidence(file) === 'evidence')
      return encodeEvidenceFile({ ...decodeEvidenceFile(file), days: [], certificates: [certificate] });
    if (recogniseEvidence(file) !== 'bracket') return [];
    const units = { salt: new Uint8Array(32), body: encodeUnits([certificate]) };
    return encodeBracket({ ...decodeBracket(file), units });
  });
}

/** One file of each kind that the TAA gives out, and a proof file of its doubts. */
function oneOfEachKind({ genuine, token }: Dispute, taa: string): readonly Uint8Array[] {
  const files = genuine.filter(({ name }) => name.startsWith(taa)).flatMap((bundle) => bundle.files);
  const byKind = new Map(files.map((file) => [recogniseEvidence(file), file]));
  const doubts = byKind.get('doubts');
  return [...byKind.values(), ...(doubts === undefined ? [] : [proofOf(token, [doubts])])];
}

/** Each token meets all changes of the certificates, and the tokens take turns with the other changes. */
const STEP = runs(3, 120);

for (const [name, tell] of Object.entries(worlds).slice(0, runs(4, 3)))
  test(`in the world ${name}, no changed field gives a wrong Yes, a wrong No or an omission`, async (t) => {
    t.timeout(3_600_000);
    const broken: string[] = [];
    let count = 0;
    for (const [turn, dispute] of (await tell()).entries()) {
      const reader = new Reader(dispute);
      const current = dispute.current.flatMap(({ files }) => files);
      const own = await reader.ask(current);
      const originals = [...oneOfEachKind(dispute, 'A'), ...oneOfEachKind(dispute, 'B')];
      const sameKind = dispute.genuine.flatMap(({ files }) => files);
      for (const original of originals) {
        const kind = recogniseEvidence(original);
        const others = sameKind.filter((file) => file !== original && recogniseEvidence(file) === kind);
        const made = selfMade(original, dispute);
        const donors = [...made, ...others.slice(0, 1), ...others.slice(-1)];
        const changes = [...withEachFieldChanged(original, donors)].filter(
          ({ how }, i) => /^(certificates\.0|units) /.test(how) || i % STEP === turn % STEP,
        );
        for (const { how, file } of [...changes, ...made.map((one) => ({ how: 'self-made', file: one }))]) {
          const beside = await reader.ask([file, ...current]);
          const laws = [
            ...brokenLaws(dispute, own, beside),
            ...brokenLaws(dispute, null, await reader.ask([file])),
          ];
          broken.push(...laws.map((law) => `${law}: ${dispute.title}, ${kind} with ${how}`));
          count += 1;
        }
      }
    }
    t.true(count > 100);
    t.deepEqual(broken.slice(0, 10), []);
  });
