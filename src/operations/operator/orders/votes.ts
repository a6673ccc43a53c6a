/** Inspects a waiting order, and builds the orders that approve or end it. The command line and the console share this code. */

import type { Order } from '#state-machine/orders/index.js';
import type { RpcError } from '#platform/wire/rpc-error.js';
import { changesOf, type OrderChange } from './changes.js';
import { requireHistoryKept } from './membership-checks.js';
import { consequencesOf } from './checks.js';
import { fileFields, statementFields, type Fields } from './text.js';
import { fetchAttachment, fetchProposal, type Proposal } from './proposal.js';
import { fetchOrderTexts } from '../register/steps.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { wholeNumber, CliError, exitCodes } from '../../cluster-client/errors.js';
import { checkStatement, refusalOf } from './acceptance.js';
import { consequenceFields, orderConsequences } from './consequences.js';
import { withAdvice } from './refusal-advice.js';
import { fetchTarget, targetFields, type Target } from './target.js';

interface InspectedOrder {
  readonly proposal: Proposal;
  readonly target: Target | null;
  readonly statement: Fields;
  readonly changes: readonly OrderChange[];
  readonly file: Uint8Array | null;
  readonly attached: Fields;
  /** Why the cluster would refuse it if it were approved now; null if it would not. */
  readonly refusal: string | null;
  /** The same refusal, as the error that the approval would meet. */
  readonly refusalError: RpcError | null;
}

export async function inspectOrder({ connection }: ClusterAccess, number: number): Promise<InspectedOrder> {
  const proposal = await fetchProposal(connection, wholeNumber('ORDER', number, 0));
  const file = await fetchAttachment(connection, proposal.order);
  const isMissing = file === null && 'details' in proposal.order && proposal.order.details !== null;
  const target = await fetchTarget(connection, proposal.order);
  const refused = refusalOf(await checkStatement(connection, proposal.statement));
  const refusalError = refused && withAdvice(refused, proposal.order, target?.client);
  return {
    proposal,
    target,
    statement: statementFields(proposal.statement),
    changes: await changesOf(connection, proposal.order),
    file,
    refusal: refusalError?.detail ?? null,
    refusalError,
    attached: isMissing
      ? [['attached file', 'no node shows it; ask whoever gave the order']]
      : file === null
        ? await fetchOrderTexts(connection, proposal.order)
        : await fileFields(proposal.order, file),
  };
}

/** `expires` only limited the submission of the order. Shown beside the approval deadline, it would read as a second deadline. */
export const withoutExpiry = (statement: Fields): Fields => statement.filter(([name]) => name !== 'expires');

export const inspectedOrderFields = ({
  proposal,
  target,
  statement,
  changes,
  attached,
}: InspectedOrder): Fields => [
  ['given by', `${proposal.signer}, with the key SHA-256 ${proposal.signerKey}`],
  ...targetFields(target),
  ...withoutExpiry(statement),
  ...attached,
  ...changes.map(({ what, from, to }) => [`CHANGE ${what}`, `${from ?? '-'} → ${to ?? '-'}`] as const),
  ...consequenceFields(orderConsequences(proposal.order, target?.client)),
];

/** @throws CliError if the digest is not that of the proposal */
function requireDigest({ leaf, sha256 }: Proposal, digest: string): void {
  if (digest.toLowerCase() === sha256) return;
  throw new CliError(
    exitCodes.verificationFailed,
    'OTHER_ORDER',
    `--sha256 is not that of order ${leaf} as this node shows it; look again: taactl approval show ${leaf}`,
  );
}

interface Vote {
  readonly order: Order;
  /** Describes the waiting order, which `order` names only by its hash. */
  readonly notes: Fields;
}

const digestOf = ({ sha256 }: Proposal): Uint8Array => new Uint8Array(Buffer.from(sha256, 'hex'));

/** @throws CliError if the hash does not match or the order would stop certificates; RpcError in a dry run that would be refused */
export async function prepareApproval(
  connected: ClusterAccess,
  warn: (text: string) => void,
  wanted: {
    readonly order: number;
    readonly sha256: string;
    readonly force: boolean;
    readonly abandonHistory?: boolean;
  },
): Promise<Vote> {
  const found = await inspectOrder(connected, wanted.order);
  const { proposal } = found;
  requireDigest(proposal, wanted.sha256);
  if (found.refusalError !== null && connected.connection.isReadOnly) throw found.refusalError;
  await requireHistoryKept(
    connected.connection,
    proposal.order,
    wanted.abandonHistory === true ? warn : null,
  );
  const consequences = await consequencesOf(connected, warn, proposal.order, wanted.force);
  return {
    order: { command: 'approveOrder', waiting: digestOf(proposal) },
    notes: [...inspectedOrderFields(found), ...consequences],
  };
}

export async function prepareCancellation(
  { connection }: ClusterAccess,
  command: 'rejectOrder' | 'withdrawOrder',
  { order, reason }: { readonly order: number; readonly reason: string },
): Promise<Vote> {
  const proposal = await fetchProposal(connection, wholeNumber('ORDER', order, 0));
  return {
    order: { command, waiting: digestOf(proposal), reason },
    notes: [
      ['ended', `${proposal.order.command}, given by ${proposal.signer}`],
      ...targetFields(await fetchTarget(connection, proposal.order)),
    ],
  };
}
