/** Builds the signed note of a checkpoint from verified cosignatures. */

import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import {
  checkpointText,
  cosignatureLine,
  plainLine,
  possibleMeasurers,
  publicationFaults,
  type Checkpoint,
} from '#evidence/log/checkpoint.js';
import { formatNote, type NoteSignature } from '#evidence/log/note.js';
import type { ValidCosignatures } from './peer-cosignatures.js';
import type { TreeHead } from './types.js';

export const checkpointOf = (
  { origin, membership }: CheckpointPolicy,
  { size, root }: TreeHead,
): Checkpoint => ({ origin, size, root, membership });

/** Whether these cosignatures are enough to publish a checkpoint, whichever node measured. */
export function isPublishable(policy: CheckpointPolicy, lines: readonly ValidCosignatures[]): boolean {
  const found = {
    plain: lines.map(({ node }) => node.name),
    timestamped: lines
      .filter(({ stamped }) => stamped)
      .map(({ node, head }) => ({ node: node.name, seconds: head.stamp?.seconds ?? 0 })),
  };
  return publicationFaults(policy, found, possibleMeasurers(policy)).length === 0;
}

export function noteOf(
  policy: CheckpointPolicy,
  checkpoint: Checkpoint,
  lines: readonly ValidCosignatures[],
): Uint8Array {
  const signatures: NoteSignature[] = lines.map(({ node, head }) => plainLine(policy, node, head.plain));
  for (const { node, head, stamped } of lines) {
    if (stamped && head.stamp !== null)
      signatures.push(cosignatureLine(node, head.stamp.seconds, head.stamp.signature));
  }
  return formatNote({ text: checkpointText(checkpoint), signatures });
}
