/**
 * `taactl person …`: manages who may give which orders. An appointment is an ordinary order: signed by the caller, checked by every node
 * when it is applied, and recorded permanently.
 */

import type { CommandHelp } from '../../../shared/help/description.js';
import { personRoles, type PersonOrder, type PersonRole } from '#evidence/members/person-orders.js';
import { rotateToCard, setTlsKeyCommand } from './card.js';
import { enrolCommand, requestCommand } from './join.js';
import { yesNo } from '../../cli/answers.js';
import { unconfirmedFields } from '../../order/approvers.js';
import { submitOrder } from '../../order/submit.js';
import { print, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderTable } from '../../../shared/output/table.js';
import { group, publicReason, type Command, withDryRun, command } from '../../cli/options.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { fingerprintOf } from '#operations/cluster-client/answers.js';
import type { Answer } from '#operations/cluster-client/messages.js';
import { requiredString, optionalString } from '../../../shared/options.js';
import { hexOf } from '#base/bytes.js';

type Person = Answer<'ListPeople'>['people'][number];

// ---- list ----------------------------------------------------------------------------------------------------------

/** The fingerprint of the separate TLS key that is in force; null if the registered key does both. */
function tlsKeyOf({ spki, tlsKeys }: Person): string | null {
  const inForce = tlsKeys.find(({ signingKey }) => hexOf(signingKey) === fingerprintOf(spki));
  return inForce === undefined ? null : fingerprintOf(inForce.spki);
}

const list = command(
  'list',
  {
    summary: 'List everybody who is or was registered',
    examples: ['taactl person list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      const { value } = await connection.call('ListPeople', {});
      const document = {
        people: value.people.map((person) => ({
          name: person.name,
          role: person.role,
          ...(person.subscriber === '' ? {} : { subscriber: person.subscriber }),
          suspended: person.suspended,
          unconfirmed: person.unconfirmed,
          keySha256: fingerprintOf(person.spki),
          formerKeys: person.formerKeys,
          tlsKeySha256: tlsKeyOf(person),
        })),
      };
      print(session, flags, document, () =>
        renderTable<Person>(
          [
            { title: 'name', value: ({ name }) => name },
            {
              title: 'role',
              value: ({ role, subscriber }) => (subscriber === '' ? role : `${role} ${subscriber}`),
            },
            {
              title: 'suspended',
              value: ({ suspended, unconfirmed }) => (unconfirmed ? 'unconfirmed' : yesNo(suspended)),
            },
            { title: 'key (SHA-256)', value: ({ spki }) => fingerprintOf(spki).slice(0, 16) },
            {
              title: 'TLS key',
              detail: true,
              value: (person) => tlsKeyOf(person)?.slice(0, 16) ?? 'the same',
            },
            {
              title: 'former keys',
              detail: true,
              value: ({ formerKeys }) => String(formerKeys),
              right: true,
            },
          ],
          value.people,
        ),
      );
    }),
);

// ---- orders --------------------------------------------------------------------------------------------------------

const personName = requiredString('name of the person');

const register = command(
  'register <certificate>',
  {
    summary: 'Register a person with the name, role and key of a certificate',
    examples: ['taactl person register people/operator-2/tls.crt'],
  },
  (sub) =>
    withDryRun(sub)
      .positional(
        'certificate',
        requiredString(
          'PEM certificate from taactl ca issue, with the role admin, operator, security-officer, auditor or subscriber',
        ),
      )
      .option(
        'subscriber',
        optionalString('for the role subscriber: id of the subscriber whose data the person may read'),
      ),
  async (flags, session) => {
    const person = await readPersonCertificate(flags.certificate);
    await order(flags, session, registrationOf(person, flags.subscriber), person.name, flags.certificate);
  },
);

/** @throws CliError usage */
function registrationOf({ name, role, spki }: CertifiedPerson, subscriber: string | undefined): PersonOrder {
  if (role !== 'subscriber') {
    if (subscriber === undefined) return { command: 'registerPerson', name, role, spki };
    throw usageError(
      `--subscriber is for the role subscriber; as ${role}, ${name} would read the data of everybody`,
    );
  }
  if (subscriber === undefined || subscriber === '')
    throw usageError(
      `--subscriber is missing: whose data may ${name} read? taactl subscriber list shows the ids`,
    );
  return { command: 'registerSubscriberPerson', name, subscriber, spki };
}

const personStateCommand = (
  verb: string,
  orderName: 'suspendPerson' | 'restorePerson',
  help: CommandHelp,
): Command =>
  command(
    `${verb} <name>`,
    help,
    (sub) => withDryRun(sub).positional('name', personName).option('reason', publicReason),
    (flags, session) =>
      order(flags, session, { command: orderName, name: flags.name, reason: flags.reason }, flags.name),
  );

const rotate = command(
  'rotate <certificate>',
  {
    summary: "Replace a person's key",
    details:
      'Everybody may replace their own key. If the old key is lost, an administrator gives this order.',
    examples: ['taactl person rotate new/tls.crt --reason "new laptop"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional(
        'certificate',
        requiredString("PEM certificate for the person's new key, for the same name and role"),
      )
      .option(
        'new-signing-key',
        optionalString(
          "PKCS#11 URI of the key on a card, or a file with its public key; the certificate's key then only connects",
        ),
      )
      .option('reason', publicReason),
  async (flags, session) => {
    if (flags.newSigningKey !== undefined) return rotateToCard(flags, session, flags.newSigningKey);
    const { name, spki } = await readPersonCertificate(flags.certificate);
    await order(
      flags,
      session,
      { command: 'rotatePerson', name, spki, reason: flags.reason },
      name,
      flags.certificate,
    );
  },
);

/** @param certificate the file from which the order takes a key, if it does */
const order = (
  flags: GlobalFlags,
  session: Session,
  given: PersonOrder,
  name: string,
  certificate?: string,
): Promise<void> =>
  submitOrder(flags, session, given, {
    extraFields: async ({ connection, credentials }) => {
      const { requireTrustedIssuer } = await import('#operations/operator/orders/root-checks.js');
      if (certificate !== undefined) await requireTrustedIssuer(connection, certificate);
      return [['person', name], ...(await unconfirmedFields(connection, given, credentials.person.name))];
    },
  });

interface CertifiedPerson {
  readonly name: string;
  readonly role: PersonRole | 'subscriber';
  readonly spki: Uint8Array;
}

const rolesOfPeople = [...personRoles, 'subscriber'] as const;

async function readPersonCertificate(file: string): Promise<CertifiedPerson> {
  const { readCertificateFile } = await import('#operations/cluster-client/credentials.js');
  const { certificate, identity } = readCertificateFile(file);
  const role = rolesOfPeople.find((candidate) => candidate === identity.role);
  if (role === undefined) {
    throw usageError(
      `${file} has the role ${identity.role}; a person's role is one of ${rolesOfPeople.join(', ')}`,
    );
  }
  return { name: identity.name, role, spki: certificate.spki };
}

export const personCommands = group(
  'person',
  'Manage the people of the TAA and its subscribers, their roles and keys',
  [
    list,
    requestCommand,
    enrolCommand,
    register,
    personStateCommand('suspend', 'suspendPerson', {
      summary: 'Suspend all rights of a person at once',
      examples: ['taactl person suspend operator-2 --reason "left the company"'],
    }),
    personStateCommand('restore', 'restorePerson', {
      summary: 'Restore the rights of a suspended person',
      examples: ['taactl person restore operator-2 --reason "back from leave"'],
    }),
    rotate,
    setTlsKeyCommand,
  ],
);
