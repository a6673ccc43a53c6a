/**
 * Embeds anchors in the checkpoint that they stamp, each as a further signature line. Every verifier ignores the signature lines of unknown
 * keys, whereas a new field or a new part of a proof file would make older verifiers refuse the file.
 */

import { readCheckpoint } from './checkpoint.js';
import { formatNote, type NoteSignature } from './note.js';

/** The name of every node's line has a slash. */
const ANCHOR_LINE = { name: 'rfc3161', keyId: '00000000' } as const;

const isAnchorLine = ({ name, keyId }: NoteSignature): boolean =>
  name === ANCHOR_LINE.name && keyId === ANCHOR_LINE.keyId;

/** Null if the token does not fit into the note. */
export function withAnchorLine(checkpoint: Uint8Array, token: Uint8Array): Uint8Array | null {
  const note = readCheckpoint(checkpoint)?.note;
  if (note === undefined) return null;
  const longer = formatNote({
    ...note,
    signatures: [...note.signatures, { ...ANCHOR_LINE, signature: token }],
  });
  return readCheckpoint(longer) === null ? null : longer;
}

/** Each token in the note, with the note as it was stamped. Verifies nothing. */
export function anchorsInNote(
  carrying: Uint8Array,
): readonly { readonly checkpoint: Uint8Array; readonly token: Uint8Array }[] {
  const { text = '', signatures = [] } = readCheckpoint(carrying)?.note ?? {};
  const checkpoint = formatNote({ text, signatures: signatures.filter((line) => !isAnchorLine(line)) });
  return signatures.filter(isAnchorLine).map(({ signature: token }) => ({ checkpoint, token }));
}
