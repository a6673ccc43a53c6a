/** `taactl node request`, `enrol` and `request-issuing`: the steps of enrolment that run at a node's own site. None connects to the cluster. */

import { usageError } from '#operations/cluster-client/errors.js';
import { addressText, parseHostPort, type HostPort } from '#platform/wire/host-port.js';
import { requireGenesisHash } from '../../../shared/genesis-hash.js';
import { optionalString, requiredString } from '../../../shared/options.js';
import { command } from '../../cli/options.js';
import { printFields } from '../../cli/settings.js';
import { existingKeysFlag, tokenChoice, tokenKeyOption } from '../ca/token-keys.js';

const directoryOption = {
  type: 'string',
  default: '/etc/taad',
  describe: "directory of the node's keys and configuration",
} as const;

/** @throws CliError usage */
function addressOf(option: string, text: string, defaultPort: number): HostPort {
  const address =
    parseHostPort(text) ??
    parseHostPort(addressText({ host: text.replace(/^\[(.*)\]$/, '$1'), port: defaultPort }));
  if (address !== null && address.port > 0 && address.port < 65_534 && !/^[0.:]+$/.test(address.host))
    return address;
  throw usageError(
    `${option}: ${JSON.stringify(text)} is not an address at which others reach this node, such as 192.0.2.1 or 192.0.2.1:${defaultPort}`,
  );
}

export const requestCommand = command(
  'request',
  {
    summary: "Create a new node's keys at its site, and its request",
    details: 'The request is a public file for taactl ca enrol. Keys that exist are kept.',
    examples: ['taactl node request --name tokyo --address 192.0.2.1'],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .option('name', requiredString('name of the node, which is never reused'))
      .option('address', requiredString('host or host:port at which the other nodes reach it (port 7401)'))
      .option(
        'administration',
        optionalString('host or host:port at which people reach it (two ports above --address)'),
      )
      .option('site', optionalString('its site; by default its name'))
      .option('kind', {
        choices: ['full', 'witness', 'standby'] as const,
        default: 'full' as const,
        describe: 'a witness audits no TSA, and a standby does not vote',
      })
      .option('issuing-key', tokenKeyOption('issuing key'))
      .option('log-key', tokenKeyOption('log key'))
      .option('existing-keys', existingKeysFlag)
      .option('directory', directoryOption),
  async (flags, session) => {
    const { requireNames, requireNodeName } = await import('#operations/operator/keys/holder-names.js');
    const { requestAsNode } = await import('#operations/operator/enrolment/make-request.js');
    const { name, site = name, kind } = flags;
    requireNodeName(name);
    requireNames(site, []);
    const peers = addressOf('--address', flags.address, 7401);
    const administration =
      flags.administration === undefined
        ? { ...peers, port: peers.port + 2 }
        : addressOf('--administration', flags.administration, 7403);
    const made = await requestAsNode(
      {
        role: 'node',
        name,
        site,
        kind,
        address: addressText(peers),
        administration: addressText(administration),
      },
      flags,
      {
        issuing: tokenChoice('--issuing-key', flags.issuingKey, flags.existingKeys),
        log: tokenChoice('--log-key', flags.logKey, flags.existingKeys),
      },
    );
    printFields(session, flags, { ...made });
  },
);

export const enrolCommand = command(
  'enrol <path>',
  {
    summary: "Install the answer to a node's request at its site",
    details: 'It writes the certificate and the genesis, and taad.yaml unless that exists.',
    examples: ['taactl node enrol answers/tokyo.enrolment --genesis-hash "$HASH"'],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .positional('path', requiredString('the enrolment file, or the folder of taactl ca enrol'))
      .option(
        'genesis-hash',
        optionalString("the TAA's fingerprint, which is required; any other genesis is refused"),
      )
      .option('directory', directoryOption),
  async (flags, session) => {
    const { enrolNode } = await import('#operations/operator/enrolment/install-enrolment.js');
    const genesisHash = requireGenesisHash(flags.genesisHash, usageError);
    printFields(session, flags, { ...(await enrolNode({ ...flags, genesisHash })) });
  },
);

export const requestIssuingCommand = command(
  'request-issuing',
  {
    summary: "Create a node's next issuing key at its site, and its request",
    details:
      'The request is a public file for taactl ca renew-issuing. The key waits as keys/issuing.next.key, and is kept if it exists.',
    examples: ['taactl node request-issuing'],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .option('issuing-key', tokenKeyOption('key'))
      .option('existing-keys', existingKeysFlag)
      .option('directory', directoryOption),
  async (flags, session) => {
    const { requestIssuingKey } = await import('#operations/operator/enrolment/issuing-request.js');
    const token = tokenChoice('--issuing-key', flags.issuingKey, flags.existingKeys);
    printFields(session, flags, { ...(await requestIssuingKey(flags, token)) });
  },
);
