/** Prints one audit certificate as a PDF, with the names that the TAA has registered. */

import { languages } from '#base/language.js';
import { clusterSource } from '#operations/auditor/evidence/source.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { clientOf } from '#operations/cluster-client/devices.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { nullIfNotFound } from '#operations/cluster-client/refusals.js';
import { decodeDetails } from '#state-machine/subscribers/details.js';
import { fileHandler, Refusal, type Handler } from '../route.js';
import { certificatePdf } from '../view/tsas/evidence-api.js';

/** @param genesis the genesis that the user trusts; null to use a node's */
export const printedCertificateRoute = (genesis: Uint8Array | null): Handler =>
  fileHandler(certificatePdf, async (query, { connection }) => {
    const language = languages.find((known) => known === query.text('language'));
    if (language === undefined) throw new Refusal('MALFORMED_MESSAGE', 'there is no such language');
    const client = await clientOf(connection, query.text('device'));
    const { reportIssuer } = (await connection.call('GetStatus', {})).value;
    const companies = {
      taa: reportIssuer === '' ? null : reportIssuer,
      subscriber: await fetchSubscriberName(connection, client.subscriber),
    };
    const { fetchPrintedCertificate } = await import('#operations/auditor/printed-certificate.js');
    const source = clusterSource(connection, client);
    const options = { companies, language, genesis };
    const { fileName, pdf } = await fetchPrintedCertificate(source, query.number('sequence'), options);
    return { name: fileName, bytes: pdf };
  });

/** Null if the subscriber has no registered name, or if the name has been erased. */
async function fetchSubscriberName(connection: Connection, id: string): Promise<string | null> {
  const { subscribers } = (await connection.call('ListSubscribers', {})).value;
  const details = subscribers.find(({ subscriber }) => subscriber === id)?.details;
  if (details === undefined || details.length === 0) return null;
  const found = await openLog(connection).body(details).catch(nullIfNotFound);
  return found && (decodeDetails(found.body)?.name ?? null);
}
