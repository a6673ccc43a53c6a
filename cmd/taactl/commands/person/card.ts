/** People who sign with a card and connect with a key file: `person rotate --new-signing-key`, and `person set-tls-key`. */

import type { Order } from '../../../../src/authority/orders/index.js';
import { equalBytes } from '../../../../src/base/bytes.js';
import { sha256 } from '../../../../src/base/crypto.js';
import type { ClusterAccess } from '../../../../src/operator/connection.js';
import { usageError } from '../../../../src/operator/errors.js';
import type { Person__Output } from '../../../../src/wire/gen/taa/v1/Person.js';
import { requiredString } from '../../../shared/options.js';
import { command, reason, withDryRun } from '../../cli/options.js';
import { withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { printDryRun, submitOrder } from '../../order/submit.js';

interface TlsKeyFlags extends GlobalFlags {
  readonly certificate: string;
  readonly reason: string;
}

export const setTlsKeyCommand = command(
  'set-tls-key <certificate>',
  'replace the key with which a person connects who signs with a card',
  (sub) =>
    withDryRun(sub)
      .positional('certificate', requiredString("PEM certificate over the person's new TLS key"))
      .option('reason', reason),
  (flags, session) =>
    submitOrder(flags, session, async (connected) => {
      const { person, spki } = await holderOf(connected, flags.certificate);
      const signingKey = sha256(person.spki);
      return { command: 'setPersonTlsKey', name: person.name, signingKey, spki, reason: flags.reason };
    }),
);

/**
 * Gives two orders: the certificate's key for TLS, then the card's key as the registered one. The second is given only once the first is
 * in force, or the person could not connect any more. If the first has to wait for approval, the command is repeated afterwards.
 */
export async function rotateToCard(flags: TlsKeyFlags, session: Session, location: string): Promise<void> {
  const { requireVersion } = await import('../../../../src/operator/answers.js');
  const { signAndSubmit } = await import('../../../../src/operator/submit-order.js');
  const { CliError, exitCodes } = await import('../../../../src/operator/errors.js');
  const card = await publicKeyAt(location);
  const signingKey = sha256(card);
  const rotation = await withConnection(flags, session, async (connected): Promise<Order | null> => {
    const { connection, credentials } = connected;
    const { person, spki } = await holderOf(connected, flags.certificate);
    const { name } = person;
    const tls: Order = { command: 'setPersonTlsKey', name, signingKey, spki, reason: flags.reason };
    const rotate: Order = { command: 'rotatePerson', name, spki: card, reason: flags.reason };
    if (person.tlsKeys.some((key) => equalBytes(key.signingKey, signingKey) && equalBytes(key.spki, spki)))
      return rotate;
    await requireVersion(connection, tls);
    if (flags.dryRun === true) {
      await printDryRun(flags, session, connected, [{ order: tls }, { order: rotate }]);
      return null;
    }
    const { waiting } = await signAndSubmit(connection, credentials.person, tls);
    if (waiting === null) return rotate;
    throw new CliError(
      exitCodes.waiting,
      'ORDER_WAITS',
      `the TLS key of ${name} waits for approval (taactl approval show ${waiting.leafIndex}); repeat this command afterwards to register the signing key`,
    );
  });
  if (rotation === null) return;
  const next = "sign with --signing-key from now on, and connect with the certificate's key";
  await submitOrder(flags, session, rotation, null, [['next', next]]);
}

/** A card must sign once, so that nobody registers a key that cannot be used. Any other file holds the public key. */
async function publicKeyAt(location: string): Promise<Uint8Array> {
  const { isTokenUri, openSigner } = await import('../../../../src/pki/signers/index.js');
  const { proveKey } = await import('../../../../src/pki/signers/pkcs11/index.js');
  const { publicKeyIn } = await import('../../../../src/operator/issuing.js');
  return isTokenUri(location) ? proveKey(openSigner(location, null)).spki : publicKeyIn(location);
}

/** The registered person whom a certificate names, and the certificate's key. */
async function holderOf(
  { connection }: ClusterAccess,
  file: string,
): Promise<{ readonly person: Person__Output; readonly spki: Uint8Array }> {
  const { readCertificateFile } = await import('../../../../src/operator/credentials.js');
  const { requireTrustedIssuer } = await import('../../../../src/operator/orders/root-checks.js');
  const { certificate, identity } = readCertificateFile(file);
  await requireTrustedIssuer(connection, file);
  await connection.askNewest();
  const { people } = (await connection.call('ListPeople', {})).value;
  const person = people.find(({ name, role }) => name === identity.name && role === identity.role);
  if (person === undefined || identity.clusterId !== connection.cluster)
    throw usageError(
      `${file}: nobody is registered as ${identity.role} ${identity.name} in this cluster (taactl person list)`,
    );
  return { person, spki: certificate.spki };
}
