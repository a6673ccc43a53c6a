/**
 * Decides whether a frequent run of `taactl coverage publish` publishes in full. A full run has a root of the
 * doubts recorded for ever, and changes every evidence file and its ETag. So this only lists the doubts.
 */

import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { messageOf } from '#base/thrown.js';
import { HOUR_MS } from '#base/time/types.js';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import type { Connection } from '../cluster-client/connection.js';
import { listDoubts } from '../cluster-client/doubts.js';
import type { Publication } from './coverage-publication.js';
import { EvidenceKept } from './published-files.js';

const FULL_EVERY_MS = 4 * HOUR_MS;

export interface DueOptions {
  readonly directory: string;
  /** Keeps the note of the last attempt. The web server must not show when a private TSA's doubts change. */
  readonly stateDirectory: string;
  readonly warn: (message: string) => void;
}

interface LastAttempt {
  /** By this machine's clock. */
  readonly atMs: number;
  /** The digest of the doubts that were last published. */
  readonly doubts: string | null;
  /** The digest of the names in the folder. After a person has removed a file, the next run writes it. */
  readonly names: string;
}

/** @returns null if nothing is due @throws RpcError, and what `publish` throws */
export async function publishIfDue(
  connection: Connection,
  { directory, stateDirectory, warn }: DueOptions,
  publish: () => Promise<Publication>,
): Promise<Publication | null> {
  const noteFile = join(stateDirectory, `publication-${digestOf(resolve(directory)).slice(0, 16)}.json`);
  const last = await readNote(noteFile);
  // They are listed first, so a doubt that arrives during the publication makes the next run due.
  const doubts = await digestOfDoubts(connection);
  const atMs = Date.now();
  const isRecent = last !== null && last.atMs <= atMs && atMs < last.atMs + FULL_EVERY_MS;
  if (isRecent && last.doubts === doubts && last.names === (await digestOfNames(directory))) return null;
  let published = last?.doubts ?? null;
  try {
    const publication = await publish();
    if (!isWorthRepeating(publication)) published = doubts;
    return publication;
  } finally {
    await writeNote(noteFile, { atMs, doubts: published, names: await digestOfNames(directory) }).catch(
      (error: unknown) =>
        warn(
          `this run cannot be noted (${messageOf(error)}), so the next one publishes in full too; set XDG_STATE_HOME to a directory that you can write`,
        ),
    );
  }
}

/** A file that a current state has kept stays so until a person removes it. Any other failure may pass. */
const isWorthRepeating = ({ possiblyOld, refused }: Publication): boolean =>
  possiblyOld !== null || refused.some(({ error }) => !(error instanceof EvidenceKept));

const digestOf = (text: string): string => hexOf(sha256(bytesOf(text)));

async function digestOfDoubts(connection: Connection): Promise<string> {
  const listed = await listDoubts(connection);
  // The listed error of a clock changes with each failed audit, whereas its published doubt does not.
  const doubts = listed?.doubts.map((doubt) => ({ ...doubt, measured: undefined }));
  return digestOf(
    JSON.stringify({ doubts, complete: listed?.complete }, (_key, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    ),
  );
}

async function digestOfNames(directory: string): Promise<string> {
  const names = await readdir(directory).catch(() => []);
  const published = names.filter((name) => !name.startsWith('.'));
  return digestOf(published.sort().join('/'));
}

/** Null if the note is missing or damaged, which only costs a full run. */
async function readNote(file: string): Promise<LastAttempt | null> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as LastAttempt | null;
  } catch {
    return null;
  }
}

async function writeNote(file: string, attempt: LastAttempt): Promise<void> {
  await makeDirectory(dirname(file));
  await writeFileAtomically(file, bytesOf(JSON.stringify(attempt)));
}
