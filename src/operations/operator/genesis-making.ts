/**
 * Makes the signed genesis of a production cluster from the members' public files, the administrators' certificates and a policy file. Before
 * the genesis is handed out, it gets the same checks as on a node.
 */

import { X509Certificate } from 'node:crypto';
import { policyOfGenesis } from '#state-machine/policy.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { fileKinds, readNamedText } from '#platform/files/named-file.js';
import { readYaml, YamlError, type YamlText } from '#platform/files/yaml-text.js';
import { requireIssuer } from '#platform/pki/ca.js';
import { pemContents } from '#base/pem.js';
import { builtinLeapTable, taiMinusUtcAtPosix } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { decode, encode, type CborMap, type CborObject } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import {
  encodeGenesis,
  encodeSignedGenesis,
  genesisToBeSigned,
  verifyGenesis,
  type GenesisAdministrator,
  type GenesisMember,
  type VerifiedGenesis,
} from '#evidence/genesis.js';
import { formatIdentity, isIdentityName, parseIdentity } from '#evidence/identity.js';
import { isNodeName, MAX_VOTERS, type Member } from '#evidence/members/membership.js';
import { CertificateError, checkChain, parseCertificate, type Certificate } from '#base/x509.js';
import { certificatesIn, readCertificateFile, type Person } from '../cluster-client/credentials.js';
import { parseHostPort } from '#platform/wire/host-port.js';

/** An input file of the genesis is wrong. */
export class GenesisInputError extends Error {
  override readonly name = 'GenesisInputError';
  readonly code = 'GENESIS_INPUT';
}

export interface GenesisSettings {
  readonly clusterId: string;
  readonly lab: boolean;
  /** What differs from the default policy, durations in ns. */
  readonly policy: CborObject;
  readonly quorum: number | null;
  readonly distinctSites: number | null;
}

export interface GenesisRequest extends GenesisSettings {
  /** `member.yaml` files of taactl ca issue --role node. */
  readonly members: readonly string[];
  /** Certificates of the people who may give orders. */
  readonly administrators: readonly string[];
  /** PEM root certificate. */
  readonly authority: string;
  readonly signer: Person;
}

/** @throws GenesisInputError, GenesisError, CredentialError, StateMachineError */
export function makeGenesis(request: GenesisRequest): {
  readonly file: Uint8Array;
  readonly made: VerifiedGenesis;
} {
  const members = request.members.map((file) =>
    genesisMemberOf(file, readMemberFile(file, request.clusterId, '')),
  );
  const roots = readRoots([request.authority]);
  const administrators = request.administrators.map((file) => readAdministrator(file, request, roots));
  const file = signGenesis(draftGenesis(request, { members, administrators, roots }), request.signer);
  return { file, made: verifyGenesis(file, nodeVerifier) };
}

/** @returns the signed genesis file */
export function signGenesis(document: Uint8Array, { name, signer }: Person): Uint8Array {
  return encodeSignedGenesis({
    document,
    signatures: [{ name, signature: signer.signNow(genesisToBeSigned(document)) }],
  });
}

interface Founders {
  readonly members: readonly GenesisMember[];
  readonly administrators: readonly GenesisAdministrator[];
  readonly roots: readonly Certificate[];
}

/** The document that an administrator signs. @throws GenesisInputError, GenesisError, StateMachineError */
export function draftGenesis(
  request: GenesisSettings,
  { members, administrators, roots }: Founders,
): Uint8Array {
  requireVoters(members);
  const majority = Math.floor(members.length / 2) + 1;
  const sites = new Set(members.map(({ site }) => site)).size;
  const seconds = BigInt(Math.floor(Date.now() / 1000));
  const taiMinusUtc = taiMinusUtcAtPosix(seconds, builtinLeapTable);
  const policy = decode(encode(withFirstLimits(request.policy))) as CborMap;
  policyOfGenesis(policy, request.lab);
  const quorum = request.quorum ?? majority;
  return encodeGenesis({
    clusterId: request.clusterId,
    lab: request.lab,
    createdAt: taiNs((seconds + BigInt(taiMinusUtc)) * NS_PER_S),
    taiMinusUtc,
    members,
    administrators,
    trustAnchors: roots.map(({ der }) => der),
    policy,
    trust: { quorum, distinctSites: request.distinctSites ?? Math.min(quorum, defaultDistinctSites(sites)) },
    stateMachineVersion: SUPPORTED_VERSION,
  });
}

/**
 * The clock's limits that suit all of Japan. A new genesis states them, because the defaults of the state machine are frozen at values that
 * suit only sites near Tokyo.
 */
export const FIRST_LIMITS = { taaAlarm: 30n * NS_PER_MS, taaStop: 100n * NS_PER_MS } as const;

function withFirstLimits(policy: CborObject): CborObject {
  const taaStop = policy['taaStop'] ?? FIRST_LIMITS.taaStop;
  // A policy that stops below the usual alarm keeps the frozen default for its alarm.
  const isStrict = Number(taaStop) < FIRST_LIMITS.taaAlarm;
  return {
    ...policy,
    taaStop,
    taaAlarm: policy['taaAlarm'] ?? (isStrict ? undefined : FIRST_LIMITS.taaAlarm),
  };
}

/** The default for `distinctSites`: any one site may fail, but at least two must sign. With only two sites, both must. */
const defaultDistinctSites = (sites: number): number => (sites > 2 ? sites - 1 : sites);

/**
 * Rejects now what consensus would refuse later, when the genesis can no longer be changed.
 * @throws GenesisInputError
 */
function requireVoters(members: readonly GenesisMember[]): void {
  const wrong = members.find(({ id }) => !isNodeName(id));
  if (wrong !== undefined)
    throw new GenesisInputError(
      `${wrong.id} cannot be the name of a node; use lower-case letters, digits and '-', up to 63`,
    );
  if (members.length > MAX_VOTERS)
    throw new GenesisInputError(
      `there are ${members.length} members, and ${MAX_VOTERS} can vote; add the others later, as standbys`,
    );
  if (members.every(({ kind }) => kind === 'witness'))
    throw new GenesisInputError(
      'all members are witnesses, which cannot lead; include at least one full member',
    );
}

/** The roots of a genesis are final: none can be removed or added later. @throws GenesisInputError, IssueRefusedError */
export function readRoots(files: readonly string[]): readonly Certificate[] {
  const found = files.flatMap((file) =>
    certificatesIn(file).map((der) => ({ file, root: parseCertificate(der) })),
  );
  const roots = found.map(({ root }) => root);
  for (const [i, { file, root }] of found.entries()) {
    const name = subjectOf(root.der);
    if (root.authority === null || !equalBytes(root.subject, root.issuer))
      throw new GenesisInputError(
        `${file}: the certificate of ${name} is not a root certificate; give the ca.crt of taactl ca init`,
      );
    requireIssuer(root);
    if (roots.findIndex(({ der }) => equalBytes(der, root.der)) !== i)
      throw new GenesisInputError(`${file} holds the root ${name} twice; give each one once`);
  }
  return roots;
}

/** The certificate's subject as one readable line. */
export const subjectOf = (der: Uint8Array): string => new X509Certificate(der).subject.replaceAll('\n', ', ');

/** @param file where the member comes from, for messages @throws GenesisInputError */
export function genesisMemberOf(file: string, member: Member): GenesisMember {
  const { kind, id, site, issuingKey, issuingCertificate, logKey, tlsIdentity } = member;
  if (kind !== 'standby') return { id, site, kind, issuingKey, issuingCertificate, logKey, tlsIdentity };
  throw new GenesisInputError(`${file}: a standby cannot be in a genesis; add it later with taactl node add`);
}

/**
 * Reads a member, for the genesis or a membership order, from the `member.yaml` of taactl ca issue.
 * @param address host:port of its peers listener; null for the one in the file
 * @throws GenesisInputError
 */
export function readMemberFile(file: string, clusterId: string, address: string | null): Member {
  const map = readYamlMap(file).value;
  const chosen = address ?? map['address'];
  if (typeof chosen !== 'string' || (address === null && parseHostPort(chosen) === null))
    throw new GenesisInputError(
      `--address is missing: ${file} does not say where the other nodes reach this one`,
    );
  return memberOf(file, map, clusterId, chosen);
}

/** @param map the fields of a `member.yaml` @throws GenesisInputError */
export function memberOf(
  file: string,
  map: Readonly<Record<string, unknown>>,
  clusterId: string,
  address: string,
): Member {
  const text = (key: string): string => {
    const value = map[key];
    if (typeof value === 'string' && value !== '') return value;
    throw new GenesisInputError(
      `${file}: ${key} is missing; use the member.yaml that taactl ca issue makes for a node`,
    );
  };
  const identity = parseIdentity(text('identity'));
  if (identity.clusterId !== clusterId || identity.role !== 'node') {
    throw new GenesisInputError(`${file} is of ${formatIdentity(identity)}, not a node of ${clusterId}`);
  }
  const kind = text('kind');
  if (kind !== 'full' && kind !== 'witness' && kind !== 'standby') {
    throw new GenesisInputError(`${file}: kind is full, witness or standby, not ${kind}`);
  }
  // Two spellings of one site would count as two sites.
  const site = text('site');
  if (!isIdentityName(site)) {
    throw new GenesisInputError(
      `${file}: ${JSON.stringify(site)} cannot be the name of a site; use the member.yaml as taactl ca issue made it`,
    );
  }
  const [issuingCertificate] = pemContents(text('issuingCertificate'), 'CERTIFICATE');
  if (issuingCertificate === undefined) {
    throw new GenesisInputError(`${file}: issuingCertificate holds no certificate in PEM`);
  }
  return {
    id: identity.name,
    site,
    kind,
    issuingKey: parseCertificate(issuingCertificate).spki,
    issuingCertificate,
    logKey: new Uint8Array(Buffer.from(text('logKey'), 'base64')),
    tlsIdentity: formatIdentity(identity),
    // Older files lack this key: then only the cluster's authority vouches for the node.
    tlsKey: map['tlsKey'] === undefined ? null : new Uint8Array(Buffer.from(text('tlsKey'), 'base64')),
    address,
  };
}

function readAdministrator(
  file: string,
  { clusterId, authority }: GenesisRequest,
  trustAnchors: readonly Certificate[],
): GenesisAdministrator {
  const { certificate, identity, authorities: intermediates } = readCertificateFile(file);
  if (
    identity.clusterId !== clusterId ||
    identity.role === 'node' ||
    identity.role === 'client' ||
    identity.role === 'subscriber'
  ) {
    throw new GenesisInputError(
      `${file} is of ${formatIdentity(identity)}; an administrator is a person of ${clusterId}`,
    );
  }
  const at = Math.floor(Date.now() / 1000);
  try {
    checkChain(
      { leaf: certificate, intermediates, trustAnchors, at, keyUsage: 'digitalSignature' },
      nodeVerifier,
    );
  } catch (cause) {
    if (!(cause instanceof CertificateError)) throw cause;
    // This administrator could never connect, and the genesis cannot be changed later.
    throw new GenesisInputError(`${file} does not verify with the roots in ${authority}: ${cause.message}`, {
      cause,
    });
  }
  return { name: identity.name, role: identity.role, spki: certificate.spki };
}

export interface YamlMap extends YamlText {
  readonly value: Readonly<Record<string, unknown>>;
}

/** @throws GenesisInputError, NamedFileError */
export function readYamlMap(file: string): YamlMap {
  let yaml: YamlText;
  try {
    yaml = readYaml(readNamedText(file, fileKinds.configuration));
  } catch (cause) {
    if (!(cause instanceof YamlError)) throw cause;
    throw new GenesisInputError(`${file}:${cause.line}: not YAML: ${cause.message}`, { cause });
  }
  const { value } = yaml;
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return yaml as YamlMap;
  throw new GenesisInputError(`${file}: "key: value" lines are expected`);
}
