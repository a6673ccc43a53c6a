/**
 * The structured fields that a node's error carries beside its message, so that programs need not parse the message. The fields travel in
 * the `metadata` of the error's details, which docs/reference/error-reasons.md describes.
 */

/** Why a node cannot answer a question about old records. Its reason is `CATCHING_UP` in each case. */
export type MissingHistory =
  /** The node is fetching the records from other members. */
  | { readonly kind: 'fetching' }
  /** No member that the node reaches has the records, so waiting does not help. */
  | { readonly kind: 'noSource' }
  /** The node has the records, and has read `read` of `size` into its index of past audits. */
  | { readonly kind: 'indexing'; readonly read: number; readonly size: number };

export interface ErrorFacts {
  /** With `COMMAND_REFUSED`: the state machine's code, such as `SIGNER_SUSPENDED`. */
  readonly refusal: string | null;
  readonly missingHistory: MissingHistory | null;
}

type Metadata = Readonly<Record<string, string>>;

export function encodeErrorFacts({ refusal, missingHistory }: ErrorFacts): Metadata {
  const metadata: Record<string, string> = {};
  if (refusal !== null) metadata['refusal'] = refusal;
  if (missingHistory !== null) metadata['history'] = missingHistory.kind;
  if (missingHistory?.kind === 'indexing') {
    metadata['indexedRecords'] = String(missingHistory.read);
    metadata['records'] = String(missingHistory.size);
  }
  return metadata;
}

export const decodeErrorFacts = (metadata: Metadata): ErrorFacts => ({
  refusal: metadata['refusal'] ?? null,
  missingHistory: decodeMissingHistory(metadata),
});

/** A kind of a later release is null, so the caller treats the error like any other `CATCHING_UP`. */
function decodeMissingHistory({ history, indexedRecords, records }: Metadata): MissingHistory | null {
  if (history === 'fetching' || history === 'noSource') return { kind: history };
  if (history !== 'indexing') return null;
  return { kind: history, read: decodeCount(indexedRecords), size: decodeCount(records) };
}

const decodeCount = (text = ''): number => (/^\d{1,15}$/.test(text) ? Number(text) : 0);
