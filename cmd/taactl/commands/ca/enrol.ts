/** `taactl ca enrol`: issues a certificate and an enrolment file for each request file in a folder, from nodes and people. */

import { join } from 'node:path';
import { shellQuote } from '#base/safe-text.js';
import { hexOf } from '#base/bytes.js';
import type { Answers, Signing } from '#operations/operator/enrolment/answer-requests.js';
import { requestFingerprint, type JoinRequest } from '#operations/operator/enrolment/join-request.js';
import { usageError, wholeNumber } from '#operations/cluster-client/errors.js';
import { checkedClusterId } from '#operations/operator/keys/holder-names.js';
import { readFileOf } from '#operations/operator/trust.js';
import { decodeGenesis, genesisHash } from '#evidence/genesis.js';
import { describeSiteLoss, membershipOfGenesis } from '#evidence/members/membership.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';
import { renderFields } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import { print, warnerOf, type Session } from '../../cli/settings.js';
import {
  checkFirstPolicy,
  oneRootFlag,
  policyOption,
  readAuthorityPassphrase,
  readFirstPolicy,
  requireSpareRoot,
  reviewGenesis,
} from './shared.js';
import { authorityKeyOption } from './token-keys.js';

export const enrolCommand = command(
  'enrol <requests>',
  {
    summary: 'Answer the requests of nodes and people with certificates',
    details:
      'With --cluster, it also makes the genesis of a new cluster. With --genesis, the nodes and people join a running one.',
    examples: [
      'taactl ca enrol requests --list',
      'taactl ca enrol requests --cluster taa.example.jp --authority ca --authority-passphrase-file ca.pass --spare-root ca2/ca.crt --out answers',
      'taactl ca enrol requests --genesis genesis --authority ca --authority-passphrase-file ca.pass --out answers',
    ],
    offline: ['genesis'],
  },
  (sub) =>
    sub
      .positional(
        'requests',
        requiredString('folder with the files of taactl node request and taactl person request'),
      )
      .option('list', flag('only show the requests with their fingerprints'))
      .option('authority', optionalString('directory of taactl ca init'))
      .option('authority-passphrase-file', optionalString("file with the passphrase of the authority's key"))
      .option('authority-key', authorityKeyOption)
      .option(
        'cluster',
        optionalString('make the genesis of a new cluster with this id, e.g. taa.example.jp'),
      )
      .option('spare-root', {
        type: 'string',
        array: true,
        describe: 'new cluster: ca.crt of each further root',
      })
      .option('one-root', oneRootFlag)
      .option('policy', policyOption)
      .option('days', {
        type: 'number',
        describe:
          'number of days for which a certificate is valid (default: 1095 for a node, 365 for a person)',
      })
      .option('out', optionalString('directory for the enrolment files')),
  async (flags, session) => {
    const { readRequestFolder } = await import('#operations/operator/enrolment/request-folder.js');
    const { requests, ignored } = readRequestFolder(flags.requests);
    for (const file of ignored) warnerOf(session)(`${JSON.stringify(file)} is no request, and is ignored`);
    const listed = requests.map(describeRequest);
    const lines = listed
      .map(({ name, description, fingerprint }) => `${name}: ${description}\n  ${fingerprint}\n`)
      .join('');
    if (flags.list) {
      print(session, flags, { requests: listed }, () => lines);
      return;
    }

    const { authority, out } = flags;
    if (authority === undefined || out === undefined)
      throw usageError('give --authority and --out, or --list');
    const { openAuthorityDirectory } = await import('#operations/operator/issuing.js');
    const { refuseExisting, writeTogether } = await import('#operations/operator/new-files.js');
    const passphrase = await readAuthorityPassphrase({ ...flags, authority, lab: false });
    const signing = {
      authority: openAuthorityDirectory(authority, passphrase, flags.authorityKey),
      days: flags.days === undefined ? null : wholeNumber('--days', flags.days, 1, 3653),
      out,
    };
    const { files, document } = await answer(requests, signing, { ...flags, authority }, session);
    refuseExisting(files.map(({ file }) => file));
    writeTogether(files, out);

    const genesis = decodeGenesis(document);
    const review = flags.cluster === undefined ? null : await reviewGenesis(genesis, session);
    const named = { cluster: genesis.clusterId, genesisHash: hexOf(genesisHash(document)) };
    const outlook =
      review === null
        ? { next: 'admit each with taactl node add, taactl node replace or taactl person register' }
        : {
            losses: describeSiteLoss(membershipOfGenesis(genesis)),
            next: `an administrator signs the genesis: taactl person enrol ${shellQuote(out)} --genesis-hash HASH`,
          };
    const json = {
      requests: listed,
      files: files.map(({ file }) => file),
      ...named,
      ...review?.json,
      ...outlook,
    };
    const fields = [...Object.entries(named), ...(review?.fields ?? []), ...Object.entries(outlook)];
    print(session, flags, json, () => `${lines}\n${renderFields(fields)}`);
  },
);

const describeRequest = (
  request: JoinRequest,
): Readonly<Record<'name' | 'role' | 'description' | 'fingerprint', string>> => ({
  name: request.name,
  role: request.role,
  description:
    request.role === 'node'
      ? `${request.kind} node of the site ${request.site}, at ${request.address}`
      : request.role,
  fingerprint: requestFingerprint(request),
});

interface ClusterFlags {
  readonly authority: string;
  readonly cluster?: string | undefined;
  readonly genesis?: string | undefined;
  readonly spareRoot?: readonly string[] | undefined;
  readonly oneRoot: boolean;
  readonly policy?: string | undefined;
}

async function answer(
  requests: readonly JoinRequest[],
  signing: Signing,
  { authority, cluster, genesis, spareRoot, oneRoot, policy }: ClusterFlags,
  session: Session,
): Promise<Answers> {
  const { answerFounders, answerNewcomers } =
    await import('#operations/operator/enrolment/answer-requests.js');
  if (genesis !== undefined) {
    if ((cluster ?? spareRoot ?? policy) !== undefined || oneRoot)
      throw usageError(
        '--cluster, --spare-root, --one-root and --policy make a new genesis; leave them out with --genesis',
      );
    return answerNewcomers(requests, signing, readFileOf('--genesis', genesis));
  }
  if (cluster === undefined)
    throw usageError('give --cluster ID for a new cluster, or --genesis FILE for a running one');
  const first = await readFirstPolicy(policy, false);
  const settings = {
    clusterId: checkedClusterId(cluster),
    lab: false,
    policy: first.policy,
    quorum: null,
    distinctSites: null,
  };
  const answers = answerFounders(requests, signing, settings, [
    join(authority, 'ca.crt'),
    ...(spareRoot ?? []),
  ]);
  const drafted = decodeGenesis(answers.document);
  await checkFirstPolicy(drafted, first, 'add the requests of the others', session);
  requireSpareRoot(drafted, oneRoot, 'name its ca.crt with --spare-root');
  return answers;
}
