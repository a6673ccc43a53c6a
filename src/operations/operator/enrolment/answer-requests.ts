/**
 * The certificate authority's step when nodes and people join: writes a certificate and an enrolment file for each request, and the genesis of
 * a new cluster. The authority's machine has no administrator's key, so the genesis is unsigned until ./install-enrolment.ts signs it.
 */

import { join } from 'node:path';
import { stringify } from 'yaml';
import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { formatEnrolment, type EnrolmentFile } from '#platform/files/enrolment-file.js';
import type { CertificateAuthority, CertificatePurpose } from '#platform/pki/ca.js';
import { encodePem } from '#platform/pki/pem.js';
import { encodeSignedGenesis, verifyGenesis } from '#evidence/genesis.js';
import { usageError } from '../../cluster-client/errors.js';
import {
  draftGenesis,
  genesisMemberOf,
  memberOf,
  readRoots,
  type GenesisSettings,
} from '../genesis-making.js';
import { memberFields, validity } from '../issuing.js';
import type { NewFile } from '../new-files.js';
import type { JoinRequest, NodeRequest } from './join-request.js';

export interface Signing {
  readonly authority: CertificateAuthority;
  /** Validity of the certificates; null for three years for a node, and one for a person. */
  readonly days: number | null;
  /** The folder for the answers. */
  readonly out: string;
}

export interface Answers {
  /** Not written yet. */
  readonly files: readonly NewFile[];
  /** The genesis document, without signatures. */
  readonly document: Uint8Array;
}

export const ENROLMENT_SUFFIX = '.enrolment';

type Issuer = Signing & { readonly clusterId: string };

/**
 * Answers the requests of a new cluster's first nodes and people.
 * @param rootFiles the certificates of all its roots
 * @throws CliError usage, GenesisInputError, GenesisError, IssueRefusedError
 */
export function answerFounders(
  requests: readonly JoinRequest[],
  signing: Signing,
  settings: GenesisSettings,
  rootFiles: readonly string[],
): Answers {
  const issuer = { ...signing, clusterId: settings.clusterId };
  const nodes = requests.filter((request) => request.role === 'node');
  const administrators = requests.flatMap(({ role, name, spki }) => {
    if (role === 'subscriber')
      throw usageError(`${name} is a subscriber's person, who can only join a running cluster`);
    return role === 'node' ? [] : [{ name, role, spki }];
  });
  if (nodes.length === 0)
    throw usageError('there is no request of a node; make one at each site with taactl node request');
  if (!administrators.some(({ role }) => role === 'admin'))
    throw usageError(
      'there is no request of an administrator; each makes one with taactl person request --name NAME --role admin',
    );
  const members = nodes.map((node) =>
    genesisMemberOf(node.name, memberOf(node.name, certifiedMember(issuer, node), issuer.clusterId, '')),
  );
  const document = draftGenesis(settings, { members, administrators, roots: readRoots(rootFiles) });
  const genesis = encodeSignedGenesis({ document, signatures: [] });
  const files = requests.map((request) => {
    const listener = request.role === 'node' ? 'address' : 'administration';
    const endpoints = nodes.map((node) => ({ node: node.name, address: node[listener] }));
    return enrolmentFile(issuer, request, {
      certificate: tlsCertificate(issuer, request),
      genesis,
      endpoints,
    });
  });
  return { files, document };
}

/**
 * Answers requests to join a running cluster. Beside each enrolment file goes the public file for the order that admits its holder. This
 * machine does not know where the members are today, so the files name no addresses of theirs.
 * @param genesis the signed genesis file
 * @throws CliError usage, GenesisError, IssueRefusedError
 */
export function answerNewcomers(
  requests: readonly JoinRequest[],
  signing: Signing,
  genesis: Uint8Array,
): Answers {
  const {
    document,
    genesis: { clusterId, trustAnchors, members },
  } = verifyGenesis(genesis, nodeVerifier);
  if (!trustAnchors.some((root) => equalBytes(root, signing.authority.certificate.der)))
    throw usageError(
      `--authority is not a root of the cluster ${clusterId}; give one that its genesis names`,
    );
  const issuer = { ...signing, clusterId };
  const files = requests.flatMap((request) => {
    const { name, role } = request;
    if (role === 'node' && members.some(({ id }) => id === name))
      throw usageError(
        `the genesis has a node ${name}, and names are never reused; have the request made as ${name}-2, for example`,
      );
    const certificate = tlsCertificate(issuer, request);
    const forOrder =
      request.role === 'node'
        ? {
            file: join(signing.out, `${name}.member.yaml`),
            contents: stringify({ ...certifiedMember(issuer, request), address: request.address }),
          }
        : { file: join(signing.out, `${name}.crt`), contents: certificate };
    return [forOrder, enrolmentFile(issuer, request, { certificate, genesis, endpoints: [] })];
  });
  return { files, document };
}

function certify(
  issuer: Issuer,
  { role, name }: JoinRequest,
  purpose: CertificatePurpose,
  spki: Uint8Array,
): Uint8Array {
  const identity = { clusterId: issuer.clusterId, role, name };
  const days = issuer.days ?? (role === 'node' ? 1095 : 365);
  return issuer.authority.issue({ identity, purpose, spki, ...validity(days) });
}

const tlsCertificate = (issuer: Issuer, request: JoinRequest): string =>
  encodePem('CERTIFICATE', certify(issuer, request, 'tls', request.spki));

const certifiedMember = (issuer: Issuer, node: NodeRequest): Readonly<Record<string, string>> =>
  memberFields({
    identity: { clusterId: issuer.clusterId, role: 'node', name: node.name },
    site: node.site,
    kind: node.kind,
    tlsKey: node.spki,
    logKey: node.logKey,
    issuingCertificate: certify(issuer, node, 'statement', node.issuingKey),
  });

const enrolmentFile = ({ out }: Signing, { name }: JoinRequest, enrolment: EnrolmentFile): NewFile => ({
  file: join(out, name + ENROLMENT_SUFFIX),
  contents: formatEnrolment(enrolment),
});
