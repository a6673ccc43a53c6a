/** `taactl check --roots` beside pyHanko, on the same PDFs with the same roots and CRLs, and then alone with a very long CRL. All seconds are processor time. */

import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_S } from '#base/time/types.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { Holder } from '../../test/support/evidence/openssl-ca.js';
import { invoiceOf } from '../../test/support/verifier/validity.js';
import { BenchError } from '../support/errors.js';
import { print, ratiosTo } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { invoiceFiller } from './pdfs.js';
import { TAACTL, timed, timedScript } from './timed.js';

const CRL_ENTRIES = { usual: 100, long: 100_000 } as const;

/** @param python an interpreter that has pyHanko; empty to leave pyHanko out */
export async function measureValidity(
  folder: string,
  files: number,
  rounds: number,
  python: string,
): Promise<void> {
  const rsa = () => ({ key: generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey });
  const root = new Holder('Root', null, rsa());
  const ca = root.issue('CA', rsa());
  const unit = ca.issueUnit('TSA');
  const now = Math.floor(Date.now() / 1000);
  const current = { from: now - DAY_S, until: now + DAY_S };
  const documents = join(folder, 'documents');
  mkdirSync(documents, { recursive: true });
  for (let n = 0; n < files; n++) {
    const pdf = await invoiceOf(unit, now - 2 * DAY_S, invoiceFiller());
    writeFileSync(join(documents, `${n}.pdf`), pdf);
  }
  const write = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(folder, name), contents);
    return join(folder, name);
  };
  const roots = write('roots.pem', root.pem);
  const given = [write('ca.pem', ca.pem), write('root.crl', root.crl(current))];
  const usual = write('usual.crl', ca.crl({ ...current, others: CRL_ENTRIES.usual }));
  const long = write('long.crl', ca.crl({ ...current, others: CRL_ENTRIES.long }));
  // The exit code is 0 only if every document is Valid.
  const check = async (crl: string): Promise<number> => {
    const evidence = [...given, crl].flatMap((file) => ['--evidence', file]);
    return (await timedScript(TAACTL, ['check', documents, '--roots', roots, ...evidence])).cpuSeconds;
  };
  const pyhanko = async (): Promise<number> => {
    const script = join(findPackageRoot(), 'bench/check/validate_stamps.py');
    const { output } = await timed(python, [script, documents, roots, ...given, usual]);
    const [valid, cpuSeconds = 0] = output.split(' ').map(Number);
    if (valid !== files) throw new BenchError(`pyHanko finds ${valid} of ${files} PDFs valid`);
    return rounded(cpuSeconds);
  };
  // The first run fills the code cache of taactl, as Python has its compiled files already.
  await check(usual);
  for (let round = 0; round < rounds; round++) {
    const seconds = await check(usual);
    const longCrlRatio = rounded((await check(long)) / seconds);
    const pyhankoSeconds = python === '' ? null : await pyhanko();
    const ratios =
      pyhankoSeconds && ratiosTo('pyHanko', 'roots and CRLs', { seconds: seconds / pyhankoSeconds });
    print({ bench: 'check', of: 'roots and CRLs', files, seconds, longCrlRatio, pyhankoSeconds, ratios });
  }
}
