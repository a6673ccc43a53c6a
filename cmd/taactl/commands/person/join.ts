/** `taactl person request` and `enrol`: the steps of enrolment that a person runs on their own machine. Neither command connects to the cluster. */

import { homedir } from 'node:os';
import { join } from 'node:path';
import { usageError } from '#operations/cluster-client/errors.js';
import { isIdentityName } from '#evidence/identity.js';
import { personRoles } from '#evidence/members/person-orders.js';
import { requireGenesisHash } from '../../../shared/genesis-hash.js';
import { optionalString, requiredString } from '../../../shared/options.js';
import { renderFields } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import { parseEndpoints, print, printFields, type Session } from '../../cli/settings.js';
import { reviewGenesis } from '../ca/shared.js';

const directoryOption = optionalString('directory of your key and configuration (~/.config/taactl)');
const defaultDirectory = ({ environment }: Session): string =>
  join(environment['HOME'] ?? homedir(), '.config', 'taactl');

export const requestCommand = command(
  'request',
  {
    summary: 'Create your key on your own machine, and your request',
    details: 'The request is a public file for taactl ca enrol. A key that exists is kept.',
    examples: ['taactl person request --name yamada --role admin'],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .option('name', requiredString('your name in the cluster, which is never reused'))
      .option('role', {
        choices: [...personRoles, 'subscriber'] as const,
        default: 'admin' as const,
        describe: 'the role that you ask for',
      })
      .option('out', { type: 'string', default: '.', describe: 'directory for the request' })
      .option('directory', directoryOption),
  async (flags, session) => {
    const { name, role, passphraseFile, directory = defaultDirectory(session) } = flags;
    if (!isIdentityName(name))
      throw usageError(
        `--name: ${JSON.stringify(name)} cannot be a name; use up to 64 lower-case letters, digits, '.', '_' and '-'`,
      );
    const { requestAsPerson } = await import('#operations/operator/enrolment/make-request.js');
    printFields(session, flags, {
      role,
      ...(await requestAsPerson({ name, role }, { directory, passphraseFile }, flags.out)),
    });
  },
);

export const enrolCommand = command(
  'enrol <path>',
  {
    summary: 'Install the answer to your request on your own machine',
    details:
      'The first administrator of a new cluster also signs its genesis, in every enrolment file of the folder. Read the people, roots and signatures that it shows before you pass the folder on.',
    examples: [
      'taactl person enrol answers --genesis-hash "$HASH"',
      'taactl person enrol sato.enrolment --genesis-hash "$HASH" --endpoints 192.0.2.1:7403',
    ],
    offline: ['passphrase-file', 'endpoints'],
  },
  (sub) =>
    sub
      .positional('path', requiredString('your enrolment file, or the folder of taactl ca enrol'))
      .option(
        'genesis-hash',
        optionalString("the TAA's fingerprint, which is required; any other genesis is refused"),
      )
      .option('directory', directoryOption),
  async (flags, session) => {
    const { enrolPerson } = await import('#operations/operator/enrolment/install-enrolment.js');
    const genesisHash = requireGenesisHash(flags.genesisHash, usageError);
    const addresses =
      flags.endpoints === undefined
        ? undefined
        : parseEndpoints(flags.endpoints).map(({ address }) => address);
    const { signed, founded, ...enrolled } = await enrolPerson(
      { ...flags, genesisHash, directory: flags.directory ?? defaultDirectory(session) },
      addresses,
    );
    const review = founded && (await reviewGenesis(founded, session));
    const result = { ...enrolled, signedFiles: signed.length };
    const fields = Object.entries(result).map(([name, value]) => [name, String(value)] as const);
    print(session, flags, { ...result, ...review?.json }, () =>
      renderFields([...fields, ...(review?.fields ?? [])]),
    );
  },
);
