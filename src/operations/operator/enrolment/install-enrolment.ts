/** The last step when a node or a person joins: checks the certificate authority's enrolment file against the local keys, and installs the file. */

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { stringify } from 'yaml';
import { equalBytes, hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { CertificateError, checkChain, parseCertificate, type Certificate } from '#base/x509.js';
import {
  EnrolmentFileError,
  formatEnrolment,
  parseEnrolment,
  type EnrolmentFile,
} from '#platform/files/enrolment-file.js';
import { fileKinds, readNamedText } from '#platform/files/named-file.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { rawEd25519 } from '#platform/pki/signer.js';
import { openSigner } from '#platform/pki/signers/index.js';
import { findFingerprintMismatch, hashGenesisFile } from '#evidence/fingerprint.js';
import { decodeSignedGenesis, verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { formatIdentity, type Identity } from '#evidence/identity.js';
import { identityOf, readCertificateFile } from '../../cluster-client/credentials.js';
import { usageError } from '../../cluster-client/errors.js';
import { signGenesis } from '../genesis-making.js';
import { readGenesisFile } from '../trust.js';
import { ENROLMENT_SUFFIX } from './answer-requests.js';
import { requestFingerprint } from './join-request.js';
import {
  nodePassphraseFile,
  personPassphraseFile,
  REQUEST_SUFFIX,
  savedRequest,
  type KeyPlace,
} from './make-request.js';
import { firstNodeConfiguration } from './node-configuration.js';
import { requireOwnDirectory, updatePublicFile } from './own-files.js';
import { pathsAt } from './request-folder.js';

export interface EnrolOptions extends KeyPlace {
  /** An enrolment file, or a folder of them. */
  readonly path: string;
  /** The hash that the certificate authority printed, in hexadecimal. */
  readonly genesisHash: string;
}

export interface Enrolled {
  readonly identity: string;
  readonly genesisHash: string;
  readonly configuration: string;
  /** False if everything was installed already. */
  readonly changed: boolean;
}

interface Answer {
  readonly file: string;
  readonly enrolment: EnrolmentFile;
  readonly certificate: Certificate;
  readonly identity: Identity;
}

/** `join` is true for a node that the genesis does not name. */
type EnrolledNode = Enrolled & { readonly join: boolean; readonly fingerprint: string };

/** The texts of enrolment files, by path. */
export type AnswerFiles = ReadonlyMap<string, string>;

/** @throws CliError usage, GenesisError */
export const enrolNode = async (options: EnrolOptions): Promise<EnrolledNode> =>
  checkNodeAnswer(options, readAnswerFiles(options.path)).install();

/** Writes nothing before `install`. @returns also the text of the node's first configuration @throws CliError usage, GenesisError */
export function checkNodeAnswer(
  options: EnrolOptions,
  files: AnswerFiles,
): { readonly node: string; readonly configuration: string; install(): Promise<EnrolledNode> } {
  const { directory } = options;
  requireOwnDirectory(directory);
  const requestFile = (name: string): string => join(directory, name + REQUEST_SUFFIX);
  const answer = ownAnswer(parseAnswers(files), options, 'node', requestFile);
  const request = savedRequest(requestFile(answer.identity.name));
  if (request?.role !== 'node' || !equalBytes(request.spki, answer.certificate.spki))
    throw forOtherKey(answer, options);
  if (!isSigned(answer)) throw notSigned(answer);
  const verified = verifyAnswer(answer, options);
  const member = verified.genesis.members.find(({ id }) => id === request.name);
  if (member !== undefined && !equalBytes(member.logKey, rawEd25519(request.logKey)))
    throw forOtherKey(answer, options);
  const isLater = member === undefined;
  const passphraseFile = relative(directory, nodePassphraseFile(options));
  const text = firstNodeConfiguration(request, {
    join: isLater,
    peers: answer.enrolment.endpoints,
    passphraseFile,
  });
  const names = { certificate: 'tls.crt', configuration: 'taad.yaml', text };
  return {
    node: request.name,
    configuration: text,
    install: async () => ({
      ...(await install(answer, verified, directory, names)),
      fingerprint: requestFingerprint(request),
      join: isLater,
    }),
  };
}

/**
 * An administrator of a genesis that nobody has signed yet signs it, in every enrolment file at `path` that holds it.
 * @param addresses of administration listeners, if the enrolment file names none
 * @returns also the files that were signed, and the genesis if it names this person; a later one would read outdated people and rules
 * @throws CliError usage, GenesisError
 */
export async function enrolPerson(
  options: EnrolOptions,
  addresses: readonly string[] | undefined,
): Promise<
  Enrolled & { readonly signed: readonly string[]; readonly founded: VerifiedGenesis['genesis'] | null }
> {
  const { directory } = options;
  requireOwnDirectory(directory);
  const keyFile = (name: string): string => join(directory, `${name}.key`);
  const answers = parseAnswers(readAnswerFiles(options.path));
  const found = ownAnswer(answers, options, 'person', keyFile);
  const { name, role, clusterId } = found.identity;
  const passphraseFile = personPassphraseFile(options, name);
  const signer = openSigner(keyFile(name), readPassphrase(passphraseFile));
  if (!equalBytes(signer.spki, found.certificate.spki)) throw forOtherKey(found, options);
  if (!isSigned(found) && role !== 'admin') throw notSigned(found);
  const received = found.enrolment.genesis;
  const genesis = isSigned(found)
    ? received
    : signGenesis(decodeSignedGenesis(received).document, { name, signer });
  const answer = { ...found, enrolment: { ...found.enrolment, genesis } };
  const verified = verifyAnswer(answer, options);
  // Addresses without names make taactl ask for the present members.
  const endpoints = (addresses ?? found.enrolment.endpoints.map(({ address }) => address)).join(',');
  if (endpoints === '' && !existsSync(join(directory, 'config.yaml')))
    throw usageError(
      `--endpoints is missing: ${found.file} names no node; ask an administrator for HOST:PORT of one`,
    );
  const context = {
    name: clusterId,
    endpoints,
    ca: 'roots.crt',
    cert: `${name}.crt`,
    key: `${name}.key`,
    passphraseFile: relative(directory, passphraseFile),
    genesis: 'genesis',
  };
  const roots = verified.genesis.trustAnchors.map((der) => encodePem('CERTIFICATE', der)).join('');
  await updatePublicFile(join(directory, context.ca), roots);
  const text = stringify({ 'current-context': clusterId, contexts: [context] });
  const enrolled = await install(answer, verified, directory, {
    certificate: context.cert,
    configuration: 'config.yaml',
    text,
  });
  // The own file comes last, so that a run that was interrupted is completed by the next.
  const unsigned = isSigned(found)
    ? []
    : [...answers.filter((other) => other !== found && equalBytes(other.enrolment.genesis, received)), found];
  for (const { file, enrolment } of unsigned)
    await updatePublicFile(file, formatEnrolment({ ...enrolment, genesis }));
  const isFounder = verified.genesis.administrators.some(({ spki }) => equalBytes(spki, signer.spki));
  return {
    ...enrolled,
    signed: unsigned.map(({ file }) => file),
    founded: isFounder ? verified.genesis : null,
  };
}

export const readAnswerFiles = (path: string): AnswerFiles =>
  new Map(
    pathsAt(path)
      .filter((file) => file === path || file.endsWith(ENROLMENT_SUFFIX))
      .map((file) => [file, readNamedText(file, fileKinds.genesis)]),
  );

function parseAnswers(files: AnswerFiles): readonly Answer[] {
  return [...files].map(([file, text]) => {
    try {
      const enrolment = parseEnrolment(text);
      const [der = new Uint8Array(0)] = pemContents(enrolment.certificate, 'CERTIFICATE');
      const certificate = parseCertificate(der);
      return { file, enrolment, certificate, identity: identityOf(file, certificate) };
    } catch (cause) {
      if (!(cause instanceof EnrolmentFileError || cause instanceof CertificateError)) throw cause;
      const fault = cause instanceof CertificateError ? 'holds a damaged certificate' : cause.message;
      throw usageError(`${file} ${fault}; use the file NAME.enrolment of taactl ca enrol`, { cause });
    }
  });
}

/** @param ownFile the file that the request of this name has left on this machine */
function ownAnswer(
  answers: readonly Answer[],
  { path, directory }: EnrolOptions,
  holder: 'node' | 'person',
  ownFile: (name: string) => string,
): Answer {
  const [own, another] = answers.filter(
    ({ identity: { role, name } }) => (role === 'node') === (holder === 'node') && existsSync(ownFile(name)),
  );
  if (own === undefined)
    throw usageError(
      `${path} holds no enrolment of a ${holder} whose key is in ${directory}; run this where taactl ${holder} request was run, with the same --directory`,
    );
  if (another !== undefined)
    throw usageError(`both ${own.file} and ${another.file} may be meant; name one of them`);
  return own;
}

const isSigned = ({ enrolment }: Answer): boolean =>
  decodeSignedGenesis(enrolment.genesis).signatures.length > 0;

const notSigned = ({ file }: Answer): Error =>
  usageError(
    `no administrator has signed the genesis in ${file} yet; one of them must first run taactl person enrol on the whole folder of enrolment files`,
  );

const forOtherKey = ({ file, identity }: Answer, { directory }: EnrolOptions): Error =>
  usageError(
    `${file} is for other keys than those of ${identity.name} in ${directory}; send the present request to the certificate authority`,
  );

function verifyAnswer(
  { file, enrolment, certificate }: Answer,
  { directory, genesisHash }: EnrolOptions,
): VerifiedGenesis {
  const verified = verifyGenesis(enrolment.genesis, nodeVerifier);
  const mismatch = findFingerprintMismatch(hashGenesisFile(enrolment.genesis), genesisHash, file);
  if (mismatch !== null) throw usageError(`--genesis-hash: ${mismatch}`);
  const installed = join(directory, 'genesis');
  if (existsSync(installed) && !equalBytes(readGenesisFile(installed).hash, verified.hash))
    throw usageError(
      `${installed} is another genesis than that in ${file}; give another --directory, or, if that cluster has never run, remove it with the certificate and the configuration beside it`,
    );
  // Dates are checked when the certificate is used. This step may be repeated long after it was renewed.
  const chain = {
    leaf: certificate,
    intermediates: [],
    trustAnchors: verified.genesis.trustAnchors.map(parseCertificate),
  };
  try {
    checkChain({ ...chain, at: certificate.notAfter, keyUsage: 'digitalSignature' }, nodeVerifier);
  } catch (cause) {
    if (!(cause instanceof CertificateError)) throw cause;
    throw usageError(
      `the certificate in ${file} is not from a root of its genesis (${cause.message}); have the file sent again`,
      { cause },
    );
  }
  return verified;
}

/** Keeps a configuration that exists, and a certificate that has been renewed since. */
async function install(
  { enrolment, certificate, identity }: Answer,
  { hash }: VerifiedGenesis,
  directory: string,
  names: { readonly certificate: string; readonly configuration: string; readonly text: string },
): Promise<Enrolled> {
  const certificateFile = join(directory, names.certificate);
  const configuration = join(directory, names.configuration);
  const present = existsSync(certificateFile) ? readCertificateFile(certificateFile).certificate : null;
  const isRenewed =
    present !== null && equalBytes(present.spki, certificate.spki) && present.notAfter > certificate.notAfter;
  const written = [
    await updatePublicFile(join(directory, 'genesis'), enrolment.genesis),
    !isRenewed && (await updatePublicFile(certificateFile, enrolment.certificate)),
    !existsSync(configuration) && (await updatePublicFile(configuration, names.text)),
  ];
  return {
    identity: formatIdentity(identity),
    genesisHash: hexOf(hash),
    configuration,
    changed: written.includes(true),
  };
}
