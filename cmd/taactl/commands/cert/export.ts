/** `taactl cert show --export`: writes a certificate as files that OpenSSL alone can verify. */

import { posixSeconds } from '#base/calendar.js';
import { opensslFiles } from '#evidence/openssl-files.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import { print, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';

interface Exported {
  /** CMS SignedData, DER. */
  readonly der: Uint8Array;
  readonly statement: TimeAuditStatement;
}

/** Writes BASE.p7m and BASE.pem, and prints an OpenSSL command that verifies them even after the signer's chain has expired. */
export async function exportFiles(
  flags: GlobalFlags,
  session: Session,
  { der, statement }: Exported,
  base: string,
): Promise<void> {
  const names = { certificate: `${base}.p7m`, chain: `${base}.pem` };
  const { certificate, chain } = opensslFiles(der);
  const { refuseExisting, writeTogether } = await import('#operations/operator/new-files.js');
  refuseExisting(Object.values(names));
  writeTogether([
    { file: names.certificate, contents: certificate },
    { file: names.chain, contents: chain },
  ]);
  const { latest, taiMinusUtc } = statement.measuredAt;
  const measured = posixSeconds(latest, taiMinusUtc);
  const verify = `openssl cms -verify -binary -inform DER -in ${names.certificate} -certfile ${names.chain} -CAfile ca.pem -purpose any -attime ${measured} -out ${base}.der`;
  print(session, flags, { ...names, verify }, () =>
    renderFields([...Object.entries(names), ['verify with', verify]]),
  );
}
