/** The process that looks up time-stamping units in a CRL (./crl-lookup.ts). It answers one `CrlQuestion`, and ends with its channel. */

import { lookUp, type CrlQuestion } from './crl-lookup.js';

process.on('message', (question: CrlQuestion) => {
  void lookUp(question).then((listings) => process.send?.(listings));
});
