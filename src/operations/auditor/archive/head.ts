/** The head of an archive: its latest checkpoint, with the membership changes that show which nodes had to sign that checkpoint. */

import { nodeVerifier } from '#base/crypto.js';
import { membersOf } from '../../cluster-client/checkpoint-members.js';
import { exportPath } from '#node/store/archive/layout.js';
import type { Archive } from '#node/store/archive/reader.js';
import { GenesisError, verifyGenesis, type Genesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';

export interface ArchiveHead {
  readonly size: number;
  readonly root: Uint8Array;
  readonly note: Uint8Array;
  readonly members: Uint8Array;
}

export interface FileFault {
  /** The path within the archive. */
  readonly file: string;
  /** A phrase that follows the path. */
  readonly problem: string;
}

/** @returns the head, or which of its two parts is wrong */
export function verifyHead(genesis: Genesis, note: Uint8Array, members: Uint8Array): ArchiveHead | FileFault {
  const followed = membersOf(genesis, members, note);
  if (!followed.ok)
    return { file: 'members', problem: `does not follow from the genesis: ${followed.detail}` };
  const verdict = verifyCheckpoint(note, followed.policy, nodeVerifier);
  if (verdict.ok) return { size: verdict.checkpoint.size, root: verdict.checkpoint.root, note, members };
  return { file: 'checkpoint', problem: `is not published under the genesis: ${verdict.reasons.join(', ')}` };
}

/** @param file `checkpoint`, or the checkpoint of an earlier export */
export function readHead(archive: Archive, genesis: Genesis, file = 'checkpoint'): ArchiveHead | FileFault {
  const note = archive.read(file);
  if (typeof note === 'string') return { file, problem: note };
  const size = readCheckpoint(note)?.checkpoint.size;
  if (size === undefined) return { file, problem: 'is not a checkpoint' };
  const membersFile = exportPath(size, 'members');
  const members = archive.read(membersFile);
  if (typeof members === 'string') return { file: membersFile, problem: members };
  const head = verifyHead(genesis, note, members);
  return 'problem' in head ? { ...head, file: head.file === 'members' ? membersFile : file } : head;
}

export function readOwnGenesis(
  archive: Archive,
): (VerifiedGenesis & { readonly bytes: Uint8Array }) | FileFault {
  const bytes = archive.read('genesis');
  if (typeof bytes === 'string') return { file: 'genesis', problem: bytes };
  try {
    return { ...verifyGenesis(bytes, nodeVerifier), bytes };
  } catch (error) {
    if (!(error instanceof GenesisError)) throw error;
    return { file: 'genesis', problem: `is not a signed genesis: ${error.message}` };
  }
}
