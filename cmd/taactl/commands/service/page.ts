/** `taactl service page`: writes the public status as signed files for any web server. */

import { createPrivateKey } from 'node:crypto';
import { join } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { NS_PER_S } from '#base/time/types.js';
import { parseDuration } from '../../cli/durations.js';
import { command } from '../../cli/options.js';
import { requireOutputFile } from '../../cli/output-file.js';
import { publicStatusOf, collectStatus } from '#operations/operator/public-status.js';
import {
  printFields,
  requireSetting,
  resolveFlags,
  unencryptedKeyError,
  withConnection,
} from '../../cli/settings.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { requiredString, optionalString } from '../../../shared/options.js';
import { makePublicDirectory, writePublicFile } from '#platform/files/atomic-file.js';
import { fileKinds } from '#platform/files/named-file.js';

const LEAST_FRESH_SECONDS = 60;

export const pageCommand = command(
  'page',
  {
    summary: 'Write the public status page for a web server',
    details: 'The status is signed and names no TSA. Run this command every few minutes.',
    examples: ['taactl service page --out /var/www/taa'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .option('out', requiredString('directory; index.html, status.json and verify.html in it are replaced'))
      .option('stale-after', {
        ...optionalString('age at which the page says that it is out of date'),
        default: '15min',
      }),
  async (flags, session) => {
    const { MAX_FRESH_SECONDS, signStatus, verifyStatus } = await import('#verifier/pages/status.js');
    const { checkPage, statusPage } = await import('#verifier/pages/pages.js');
    const fresh = Number(parseDuration('--stale-after', flags.staleAfter) / NS_PER_S);
    if (fresh < LEAST_FRESH_SECONDS || fresh > MAX_FRESH_SECONDS)
      throw usageError('--stale-after must be between 1min and 1d');
    const file = requireSetting(
      resolveFlags(flags, session),
      'genesis',
      'visitors verify the signature with it',
    );
    const trusted = readGenesisFile(file);
    const writePage = async ({ connection, credentials }: ClusterAccess): Promise<void> => {
      // Take the time before asking the nodes, so that their answers are at least this new.
      const made = Math.floor(Date.now() / 1000);
      const collected = await collectStatus(connection);
      // The genesis tells of a laboratory even while no node answers. Visitors refuse a status that names another genesis than theirs.
      const isLaboratory = trusted.genesis.lab && collected.views.every(({ laboratory }) => laboratory);
      if (!credentials.isKeyEncrypted && !isLaboratory)
        throw await unencryptedKeyError(resolveFlags(flags, session));
      const status = {
        genesis: hexOf(trusted.hash),
        made,
        stale: made + fresh,
        ...publicStatusOf(collected),
      };
      // Visitors verify it by the certificate, so the TLS key signs even if the person has a card.
      const { softwareSigner } = await import('#platform/pki/signer.js');
      const signer = softwareSigner(createPrivateKey(credentials.tls.key));
      const signed = signStatus(status, credentials.tls.chain, (message) => signer.signNow(message));
      const verdict = verifyStatus(bytesOf(signed), trusted);
      if (!verdict.ok)
        throw usageError(
          `no visitor would accept your signature: ${verdict.message}; --genesis and --cert must be of one cluster`,
        );
      await replaceFiles(flags.out, {
        'verify.html': checkPage({ genesis: trusted.bytes }),
        'status.json': signed,
        'index.html': statusPage(status, signed, trusted.bytes),
      });
      printFields(session, flags, {
        page: join(flags.out, 'index.html'),
        service: status.service,
        stale: posixLabel(status.stale),
      });
    };
    await withConnection(flags, session, writePage, { checksKeyItself: true });
  },
);

/** Replaces each file atomically, and makes it readable for a web server's account. */
async function replaceFiles(directory: string, files: Readonly<Record<string, string>>): Promise<void> {
  await makePublicDirectory(directory);
  const { isPublicPage } = await import('#verifier/pages/pages.js');
  const { hasBuiltInEvidence } = await import('#verifier/pages/built-in.js');
  const { isStatusFile } = await import('#verifier/pages/status.js');
  // The folder may be the root of a company's web site, whose own index.html must stay. So must the page of a TSA named "index".
  const isOwnPage = (page: string): boolean => isPublicPage(page) && !hasBuiltInEvidence(page);
  for (const name of Object.keys(files)) {
    await requireOutputFile('--out', join(directory, name), {
      name: 'a file of the status page',
      headBytes: fileKinds.evidence.most,
      recognises: (head) =>
        name.endsWith('.html') ? isOwnPage(new TextDecoder().decode(head)) : isStatusFile(head),
    });
  }
  for (const [name, text] of Object.entries(files))
    await writePublicFile(join(directory, name), bytesOf(text));
}
