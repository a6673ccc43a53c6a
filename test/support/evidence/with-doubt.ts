import { nodeVerifier } from '#base/crypto.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import type { Asked } from '#evidence/moment/index.js';
import { embedDoubts } from '#operations/auditor/evidence/source.js';
import { askAudits } from './asking.js';

/** The bracket as `taactl cert get` writes it: with the doubts file inside, if a doubt applies to the question. */
export const withDoubt = (
  bracket: Uint8Array,
  doubts: Uint8Array,
  asked: Asked,
  trust: BundleTrust,
): Uint8Array => embedDoubts(bracket, doubts, askAudits([bracket, doubts], asked, trust, nodeVerifier));
