/** Gets the answer of verify.html for some files, as if the visitor had typed the fingerprint of each genesis among those files. */

import type { TaiNs } from '#base/time/types.js';
import { bilingual, type Bilingual, type Presentation } from '#evidence/messages/text.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { recogniseNamed } from '#verifier/pages/given-files.js';
import {
  answerRequest,
  type GivenFile,
  type VerifyOutcome,
  type VerifyRequest,
} from '#verifier/pages/outcome.js';
import { FIRST_DAY } from '../../today.js';

/** What the banner says about a token that came without its document. A Yes stands in the lead, below the request for the document. */
export const answerForToken = ({ title, lead }: Presentation): Bilingual =>
  bilingual(
    lead.en.split('For the token alone: ')[1] ?? `${title.en} ${lead.en}`,
    lead.ja.split('トークンのみの判定：')[1] ?? `${title.ja}${lead.ja}`,
  );

/** A file whose name says nothing about its kind. */
export const unnamed = (bytes: Uint8Array): GivenFile => recogniseNamed('', bytes);

export function answerNamed(
  request: Omit<VerifyRequest, 'published'> & Partial<VerifyRequest>,
  now: TaiNs = FIRST_DAY,
): VerifyOutcome {
  const geneses = request.files.filter(({ kind }) => kind === 'genesis');
  const published = geneses.map(({ bytes }) => hashGenesisFile(bytes).fingerprint).join(' ');
  return answerRequest({ published, ...request }, now);
}
