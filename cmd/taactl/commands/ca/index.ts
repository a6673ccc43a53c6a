/** `taactl ca …`: the certificate authority and the bootstrap of a cluster. Runs offline, best on a machine without a network. */

import { shellQuote } from '#base/safe-text.js';
import { hexOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { roles } from '#evidence/identity.js';
import { MAX_VOTERS, membershipOfGenesis, describeSiteLoss } from '#evidence/members/membership.js';
import {
  checkedClusterId,
  requireNames,
  requireNodeName,
  requireOwnName,
} from '#operations/operator/keys/holder-names.js';
import type { Json } from '../../../shared/output/output.js';
import { RENEWAL_DAYS } from '#evidence/certificate-expiry.js';
import { print, printFields, requireSetting, resolveFlags } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import { command, group } from '../../cli/options.js';
import { wholeNumber, usageError } from '#operations/cluster-client/errors.js';
import { expandWildcards } from '#platform/files/wildcards.js';
import { flag, requiredString, optionalString } from '../../../shared/options.js';
import { enrolCommand } from './enrol.js';
import {
  checkFirstPolicy,
  oneRootFlag,
  policyOption,
  readAuthorityPassphrase,
  readExistingPassphrase,
  readFirstPolicy,
  readNewPassphrase,
  requireSpareRoot,
  reviewGenesis,
} from './shared.js';
import { authorityKeyOption, existingKeysFlag, tokenChoice, tokenKeyOption } from './token-keys.js';

const labFlag = flag('for a laboratory: the key files are not encrypted');

const init = command(
  'init',
  {
    summary: 'Create a root key and its certificate',
    examples: ['taactl ca init --out ca --name "Example TAA Root" --years 30 --passphrase-file root.pass'],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .option('out', requiredString('new directory for ca.crt and ca.key'))
      .option('name', requiredString('common name of the authority'))
      .option('organization', optionalString('organization in the name'))
      .option('years', {
        type: 'number',
        default: 10,
        describe: 'number of years for which the root is valid',
      })
      .option('new-passphrase', flag('write a random passphrase to --passphrase-file, unless that exists'))
      .option('root-key', tokenKeyOption('key'))
      .option('existing-keys', existingKeysFlag)
      .option('lab', labFlag),
  async (flags, session) => {
    const rootKey = tokenChoice('--root-key', flags.rootKey, flags.existingKeys);
    if (flags.newPassphrase && flags.passphraseFile !== undefined && rootKey === undefined)
      (await import('#operations/operator/enrolment/own-files.js')).ensurePassphrase(flags.passphraseFile);
    const passphrase = rootKey === undefined ? await readNewPassphrase(flags) : null;
    const { initAuthority } = await import('#operations/operator/issuing.js');
    const made = initAuthority({
      directory: flags.out,
      commonName: flags.name,
      organization: flags.organization ?? null,
      years: wholeNumber('--years', flags.years, 1, 30),
      passphrase,
      rootKey,
    });
    printFields(session, flags, { ...made });
  },
);

const issue = command(
  'issue',
  {
    summary: 'Issue keys and certificates for a node, a person or a TSA',
    examples: [
      'taactl ca issue --authority ca --authority-passphrase-file root.pass --cluster taa.example.jp --role node --name nagoya --site nagoya --out nodes/nagoya --passphrase-file nagoya.pass',
    ],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .option('authority', requiredString('directory of taactl ca init'))
      .option('authority-passphrase-file', optionalString("file with the passphrase of the authority's key"))
      .option('authority-key', authorityKeyOption)
      .option('cluster', requiredString('cluster id, e.g. taa.example.jp'))
      .option('role', { choices: roles, demandOption: true, describe: 'role of the holder' })
      .option('name', requiredString('name of the holder, unique in its role'))
      .option('out', requiredString('directory for the files'))
      .option('days', {
        type: 'number',
        default: 365,
        describe: 'number of days for which a certificate is valid',
      })
      .option(
        'public-key',
        optionalString('certify this key (PEM) or request, made elsewhere; of a node, its TLS key'),
      )
      .option('site', optionalString('node only: its site'))
      .option('kind', {
        choices: ['full', 'witness', 'standby'] as const,
        default: 'full' as const,
        describe: 'node only: its kind; a standby is added to a running cluster, not to a genesis',
      })
      .option('dns', {
        type: 'string',
        array: true,
        describe: 'node only: DNS names in the TLS certificate',
      })
      .option('ip', {
        type: 'string',
        array: true,
        describe: 'node only: addresses in the TLS certificate',
      })
      .option('issuing-key', tokenKeyOption('issuing key of a node'))
      .option('log-key', tokenKeyOption('log key of a node'))
      .option('existing-keys', existingKeysFlag)
      .option('lab', labFlag),
  async (flags, session) => {
    const isMadeHere = flags.publicKey === undefined;
    // With --public-key the TLS key of an existing node gets a new certificate; its other keys identify the member and never change.
    const isNewNode = flags.role === 'node' && isMadeHere;
    if (isNewNode && flags.site === undefined)
      throw usageError('--site is missing: every node belongs to a site');
    if (isNewNode) requireNodeName(flags.name);
    requireNames(flags.site, flags.dns ?? []);
    requireOwnName(flags, flags.dns ?? []);
    const issuingKey = tokenChoice('--issuing-key', flags.issuingKey, flags.existingKeys);
    const logKey = tokenChoice('--log-key', flags.logKey, flags.existingKeys);
    if (!isNewNode && (issuingKey ?? logKey) !== undefined)
      throw usageError(
        '--issuing-key and --log-key are for a new node: give --role node, and no --public-key',
      );
    const caPassphrase = await readAuthorityPassphrase(flags);
    const passphrase = isMadeHere ? await readNewPassphrase(flags) : null;
    const issuing = await import('#operations/operator/issuing.js');
    const { formatIdentity } = await import('#evidence/identity.js');
    const identity = { clusterId: flags.cluster, role: flags.role, name: flags.name };
    const uri = formatIdentity(identity);
    const common = {
      authority: issuing.openAuthorityDirectory(flags.authority, caPassphrase, flags.authorityKey),
      identity,
      out: flags.out,
      days: wholeNumber('--days', flags.days, 1, 3653),
      passphrase,
      dnsNames: flags.dns ?? [],
      ipAddresses: flags.ip ?? [],
    };
    if (isNewNode) {
      const files = issuing.issueNode({
        ...common,
        site: flags.site ?? '',
        kind: flags.kind,
        issuingKey,
        logKey,
      });
      printFields(session, flags, { identity: uri, ...files });
    } else {
      const spki = flags.publicKey === undefined ? null : issuing.publicKeyIn(flags.publicKey);
      printFields(session, flags, { identity: uri, ...issuing.issueHolder({ ...common, spki }) });
    }
  },
);

const importKey = command(
  'import <file>',
  {
    summary: 'Import a key and its certificate from a PKCS#12 file (.p12, .pfx)',
    examples: [
      'taactl ca import root.p12 --import-passphrase-file p12.pass --out ca --passphrase-file root.pass',
    ],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .positional('file', requiredString('the PKCS#12 file'))
      .option(
        'import-passphrase-file',
        requiredString(
          'file with the passphrase of the PKCS#12 file; --passphrase-file is for the new key file',
        ),
      )
      .option('out', requiredString('directory for the two files'))
      .option('lab', labFlag),
  async (flags, session) => {
    const passphrase = await readExistingPassphrase(flags);
    const { readPassphrase } = await import('#operations/cluster-client/credentials.js');
    const { importPkcs12 } = await import('#operations/operator/pkcs12-import.js');
    const filePassphrase = readPassphrase(flags.importPassphraseFile);
    printFields(session, flags, {
      ...importPkcs12({
        file: flags.file,
        bytes: readFileOf('FILE', flags.file),
        filePassphrase,
        out: flags.out,
        passphrase,
        passphraseFile: flags.passphraseFile ?? '',
      }),
    });
  },
);

const genesis = command(
  'genesis',
  {
    summary: 'Create the genesis, the signed file with which a new cluster starts',
    details: 'An administrator signs it, with --cert and --key.',
    examples: [
      'taactl ca genesis --cluster taa.example.jp --members nodes/*/member.yaml --ca roots.crt --cert people/yamada.crt --key people/yamada.key --admin people/suzuki.crt people/tanaka.crt --out genesis',
    ],
    offline: ['ca', 'cert', 'key', 'passphrase-file', 'signing-key'],
  },
  (sub) =>
    sub
      .option('cluster', requiredString('cluster id, e.g. taa.example.jp'))
      .option('members', {
        type: 'string',
        array: true,
        demandOption: true,
        describe: 'member.yaml of each node',
      })
      .option('admin', {
        type: 'string',
        array: true,
        describe: 'certificates of further people who may give orders',
      })
      .option('policy', policyOption)
      .option('one-root', oneRootFlag)
      .option('quorum', {
        type: 'number',
        describe: 'number of nodes that must sign a checkpoint; default: a majority',
      })
      .option('distinct-sites', {
        type: 'number',
        describe:
          'number of sites that these nodes must be at; default: as many as remain after the loss of any one',
      })
      .option('lab', flag('create a laboratory cluster; this cannot be changed later'))
      .option('out', requiredString('file for the genesis')),
  async (flags, session) => {
    const resolved = resolveFlags(flags, session);
    const certificate = requireSetting(resolved, 'cert', 'an admin signs the genesis');
    const authority = requireSetting(resolved, 'ca', 'its roots become the trust anchors');
    const { readCredentials } = await import('#operations/cluster-client/credentials.js');
    const { refuseExisting, writeTogether } = await import('#operations/operator/new-files.js');
    const { makeGenesis } = await import('#operations/operator/genesis-making.js');
    refuseExisting([flags.out]);
    const credentials = readCredentials({
      ca: authority,
      cert: certificate,
      key: requireSetting(resolved, 'key', 'an admin signs the genesis'),
      passphraseFile: resolved.passphraseFile ?? null,
    });
    if (!credentials.isKeyEncrypted && !flags.lab) {
      throw usageError(
        'the key of the admin is not encrypted; give --passphrase-file, or --lab for a laboratory',
      );
    }
    const first = await readFirstPolicy(flags.policy, flags.lab);
    const { file, made } = makeGenesis({
      clusterId: checkedClusterId(flags.cluster),
      lab: flags.lab,
      members: flags.members,
      administrators: [certificate, ...(flags.admin ?? [])],
      authority,
      policy: first.policy,
      quorum: countOf('--quorum', flags.quorum),
      distinctSites: countOf('--distinct-sites', flags.distinctSites),
      signer: credentials.person,
    });
    await checkFirstPolicy(made.genesis, first, 'add the certificates of the others with --admin', session);
    requireSpareRoot(made.genesis, flags.oneRoot, 'put both ca.crt into the file of --ca');
    writeTogether([{ file: flags.out, contents: file }]);
    const { trust, members } = made.genesis;
    const review = await reviewGenesis(made.genesis, session);
    const losses = describeSiteLoss(membershipOfGenesis(made.genesis));
    const document: Json = {
      genesis: flags.out,
      cluster: made.genesis.clusterId,
      hash: hexOf(made.hash),
      laboratory: flags.lab,
      members: members.map(({ id, site, kind }) => ({ node: id, site, kind })),
      ...review.json,
      quorum: trust.quorum,
      distinctSites: trust.distinctSites,
      losses,
    };
    print(session, flags, document, () =>
      renderFields([
        ['genesis', flags.out],
        ['cluster', made.genesis.clusterId],
        ['hash', hexOf(made.hash)],
        ['members', members.map(({ id, site }) => `${id} (${site})`).join(', ')],
        ...review.fields,
        ['published by', `${trust.quorum} cosigners at ${trust.distinctSites} sites`],
        ['losses', losses],
        ['laboratory', flags.lab ? 'yes, for ever' : 'no'],
      ]),
    );
  },
);

/** A number of cosigners or sites; null: derived from the members. @throws CliError usage */
const countOf = (name: string, given: number | undefined): number | null =>
  given === undefined ? null : wholeNumber(name, given, 1, MAX_VOTERS);

const renew = command(
  'renew <files..>',
  {
    summary: 'Renew certificates, each for the same name, role and key',
    details: 'This is the step between "taactl expiry export" and "taactl expiry upload".',
    examples: [
      'taactl ca renew expiring.pem --authority ca --authority-passphrase-file root.pass --genesis genesis --out renewed',
    ],
    offline: ['genesis'],
  },
  (sub) =>
    sub
      .positional('files', {
        ...requiredString('the file of taactl expiry export, or certificates'),
        array: true,
      })
      .option('authority', requiredString('directory of taactl ca init'))
      .option('authority-passphrase-file', optionalString("file with the passphrase of the authority's key"))
      .option('authority-key', authorityKeyOption)
      .option('out', requiredString('directory for the new certificates'))
      .option('days', {
        type: 'number',
        default: RENEWAL_DAYS,
        describe: 'number of days for which they are valid; a certificate that had a longer life keeps it',
      })
      .option('until-root-ends', flag('shorten their validity if the root expires sooner'))
      .option('list', flag('only show what would be renewed'))
      .option('lab', labFlag),
  async (flags, session) => {
    const { openAuthorityDirectory } = await import('#operations/operator/issuing.js');
    const { readHolderCertificates } = await import('#operations/operator/renewal/certificates.js');
    const { planRenewals, signRenewals } = await import('#operations/operator/renewal/sign.js');
    const holders = readHolderCertificates(expandWildcards(flags.files));
    const request = {
      genesis: readGenesisFile(requireSetting(resolveFlags(flags, session), 'genesis', 'it names the roots'))
        .genesis,
      days: wholeNumber('--days', flags.days, 1, 3653),
      authority: openAuthorityDirectory(
        flags.authority,
        await readAuthorityPassphrase(flags),
        flags.authorityKey,
      ),
      untilRootEnds: flags.untilRootEnds,
      out: flags.out,
      now: Math.floor(Date.now() / 1000),
    };
    const plan = planRenewals(holders, request);
    if (!flags.list) signRenewals(plan, request);
    const certificates = plan.map(({ label, key, certificate, notAfter, file }) => ({
      holder: label,
      key,
      oldEnd: posixLabel(certificate.notAfter),
      newEnd: posixLabel(notAfter),
      file,
    }));
    print(session, flags, { signed: !flags.list, certificates }, () => {
      const table = renderTable<(typeof certificates)[number]>(
        [
          { title: 'holder', value: ({ holder }) => holder },
          { title: 'key', value: ({ key }) => key.slice(0, 16) },
          { title: 'old end', value: ({ oldEnd }) => oldEnd.slice(0, 10) },
          { title: 'new end', value: ({ newEnd }) => newEnd.slice(0, 10) },
        ],
        certificates,
      );
      const next = `On an administrator's machine: taactl expiry upload ${shellQuote(flags.out)}`;
      return `${table}\n${flags.list ? 'Nothing was signed.' : next}\n`;
    });
  },
);

const renewIssuing = command(
  'renew-issuing [public-key]',
  {
    summary: "Issue a new certificate for a node's issuing key, or for a new key",
    details:
      'The request comes from "taactl node request-issuing". Without one, a new key is generated here and must be carried to the site. "taactl node renew-issuing" puts the certificate in force.',
    examples: [
      'taactl ca renew-issuing tokyo-issuing.csr --authority ca --authority-passphrase-file root.pass --cluster taa.example.jp --name tokyo --out renewed',
    ],
    offline: ['passphrase-file'],
  },
  (sub) =>
    sub
      .positional('public-key', optionalString("the node's request, or a public key in PEM"))
      .option('authority', requiredString('directory of taactl ca init'))
      .option('authority-passphrase-file', optionalString("file with the passphrase of the authority's key"))
      .option('authority-key', authorityKeyOption)
      .option('cluster', requiredString('cluster id, e.g. taa.example.jp'))
      .option('name', requiredString('name of the node'))
      .option('out', requiredString('directory for the files'))
      .option('days', {
        type: 'number',
        default: 365,
        describe: 'number of days for which a certificate is valid',
      })
      .option('issuing-key', tokenKeyOption('new key'))
      .option('existing-keys', existingKeysFlag)
      .option('lab', labFlag),
  async (flags, session) => {
    const issuing = await import('#operations/operator/issuing.js');
    requireNodeName(flags.name);
    const { publicKey } = flags;
    const token = tokenChoice('--issuing-key', flags.issuingKey, flags.existingKeys);
    if (token !== undefined && publicKey !== undefined)
      throw usageError('give --issuing-key or a public key, not both');
    const authorityPassphrase = await readAuthorityPassphrase(flags);
    const passphrase = (publicKey ?? token) === undefined ? await readExistingPassphrase(flags) : null;
    const { issuingKeyIn } = await import('#operations/operator/enrolment/issuing-request.js');
    const { requestFingerprint } = await import('#operations/operator/enrolment/join-request.js');
    const spki = publicKey === undefined ? null : issuingKeyIn(publicKey, flags.name);
    const { key, ...files } = issuing.issueIssuer(
      {
        authority: issuing.openAuthorityDirectory(flags.authority, authorityPassphrase, flags.authorityKey),
        identity: { clusterId: flags.cluster, role: 'node', name: flags.name },
        out: flags.out,
        days: wholeNumber('--days', flags.days, 1, 3653),
        passphrase,
        spki,
      },
      token,
    );
    const more = spki === null ? { key, next: NEXT } : { fingerprint: requestFingerprint({ spki }) };
    printFields(session, flags, { ...files, ...more });
  },
);

const NEXT =
  'put the key into the key directory of the node as issuing.next.key, then order the certificate: taactl node renew-issuing';

export const caCommands = group(
  'ca',
  'Create the root, keys, certificates and genesis of a cluster, offline',
  [init, enrolCommand, issue, importKey, renew, renewIssuing, genesis],
);
