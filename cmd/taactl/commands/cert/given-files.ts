/** Collects the input files of `taactl cert verify`: those named by arguments or flags, and those that `cert get` wrote beside the named files. */

import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import { isSignedData } from '#evidence/file-kinds.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import { isDeviceId } from '#operations/cluster-client/device-lookup.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readFileOf } from '#operations/operator/trust.js';
import { NamedFileError, readNamedFile } from '#platform/files/named-file.js';
import { isEvidenceName, kindByName } from '#verifier/documents/names.js';
import { listAttachments, type AuditFile } from '#verifier/examination/audits.js';
import { recognise, recogniseSupporting, unarmoured } from '#verifier/examination/kinds.js';
import { findProblemBeside, NO_EVIDENCE, readInputToVerify } from './files.js';
import type { PrintedInput } from './printed.js';

export interface GivenFile extends AuditFile {
  readonly name: string;
  readonly origin: 'argument' | 'beside' | 'attachment';
  /** Why the file could not be read. It then has no bytes, and is set aside. */
  readonly problem?: string;
}

interface FileFlags {
  readonly receipt?: string | undefined;
  readonly doubts?: string | undefined;
  readonly token?: string | undefined;
}

/** @throws CliError usage, with what is wrong with a file that holds no readable evidence */
export function refuseUnreadable({ name, isDemanded, problem }: GivenFile): never {
  if (problem !== undefined) throw usageError(`${name}: ${problem}`);
  const expected = isDemanded === true ? 'doubts' : kindByName(name);
  if (expected === 'doubts')
    throw usageError(
      `${name} is not a doubts file, or it is damaged or of a newer version; fetch one with taactl cert get DEVICE --doubts-only --out NAME`,
    );
  if (expected === 'lists' || expected === 'supplement')
    throw usageError(
      `${name} is not ${expected === 'lists' ? 'a list file' : 'a supplement'}, or it is damaged or of a newer version; fetch the evidence again with taactl cert get`,
    );
  readInputToVerify(name, undefined);
  throw usageError(`FILE: ${name} ${NO_EVIDENCE}`);
}

const EVIDENCE_FILE = { name: 'a file of evidence', most: MAX_PROOF_BYTES };

/** @param isAlone it is the only argument, and so the subject, whatever its name @throws CliError usage if it cannot be opened */
export function readArgument(name: string, isAlone = false): GivenFile {
  if (!isEvidenceName(name)) return recogniseGiven(name, readFileOf('FILE', name));
  return isAlone
    ? recogniseGiven(name, readFileOf('FILE', name, EVIDENCE_FILE))
    : readSupporting(name, 'argument');
}

/** The sender chooses what such a file holds, and `*` brings it to the command. So only a mistyped name ends the command. */
function readSupporting(name: string, origin: 'argument' | 'beside'): GivenFile {
  const unread = (problem: string): GivenFile => ({
    name,
    origin,
    kind: 'unknown',
    bytes: new Uint8Array(0),
    problem,
  });
  const problem = origin === 'beside' ? findProblemBeside(name) : null;
  if (problem !== null) return unread(problem);
  try {
    return { name, origin, ...recogniseSupporting(new Uint8Array(readNamedFile(name, EVIDENCE_FILE))) };
  } catch (cause) {
    if (!(cause instanceof NamedFileError)) throw cause;
    const isMistyped = cause.code === 'ENOENT' && lstatSync(name, { throwIfNoEntry: false }) === undefined;
    if (isMistyped) throw usageError(`FILE: ${cause.message}`, { cause });
    return unread(`it ${cause.problem}`);
  }
}

const readBeside = (name: string): GivenFile => readSupporting(name, 'beside');

function recogniseGiven(name: string, file: Uint8Array): GivenFile {
  const origin = 'argument';
  const { kind, bytes } = recognise(file, true);
  // A certificate that is damaged must be reported as that, and not as the token that it then resembles.
  const isCertificate = kind === 'token' && isSignedData(unarmoured(file, true));
  return isCertificate
    ? { name, origin, kind: 'certificate', bytes: unarmoured(file, true) }
    : { name, origin, kind, bytes };
}

/** @throws CliError usage if a file cannot be opened */
export function collectFiles(
  named: readonly string[],
  flags: FileFlags,
  printed: PrintedInput | null,
): readonly GivenFile[] {
  const given = named
    .filter((name) => name !== printed?.file)
    .map((name) => readArgument(name, named.length === 1));
  const audits = printed === null ? withReceipt(given, flags.receipt) : [...attachedFiles(printed), ...given];
  const all = [...audits, ...filesBeside(named, flags.token !== undefined)];
  if (flags.doubts !== undefined) all.push(readDemandedDoubts(flags.doubts));
  return [...all, ...doubtsBeside(all)];
}

/** A sound file of another kind, such as a bracket, would verify, and an older doubts file beside the evidence would then decide. */
function readDemandedDoubts(name: string): GivenFile {
  const file = { ...recogniseGiven(name, readFileOf('--doubts', name, EVIDENCE_FILE)), isDemanded: true };
  // The examination says what is wrong with a file of no known kind.
  if (!['doubts', 'evidence', 'proof', 'unknown'].includes(file.kind)) refuseUnreadable(file);
  return file;
}

const attachedFiles = (printed: PrintedInput): readonly GivenFile[] =>
  listAttachments(printed).map((file) => ({ ...file, name: printed.file, origin: 'attachment' }));

/** With --receipt, the first file that is no supporting file supplies the certificate, even if it is a receipt itself. */
function withReceipt(files: readonly GivenFile[], receiptName: string | undefined): readonly GivenFile[] {
  const others = files.filter(({ kind }) => !['doubts', 'evidence', 'proof', 'lists'].includes(kind));
  const subject = others.find(({ kind, name }) => kind !== 'unknown' || !isEvidenceName(name)) ?? others[0];
  if (receiptName === undefined || subject === undefined || ['bracket', 'supplement'].includes(subject.kind))
    return files;
  const { certificate, receipt } = readInputToVerify(subject.name, receiptName);
  return [
    { ...subject, kind: 'certificate', bytes: certificate as Uint8Array },
    { name: receiptName, origin: 'argument', kind: 'receipt', bytes: receipt as Uint8Array },
    ...files.filter((file) => file !== subject),
  ];
}

/**
 * The files that `cert get` wrote with each NAME.bracket: NAME.supplement, and for a token NAME.tokens and the files NAME.DEVICE.bracket
 * of the devices that share its unit.
 */
function filesBeside(named: readonly string[], isAboutToken: boolean): readonly GivenFile[] {
  const isNew = (file: string): boolean => !named.some((one) => resolve(one) === resolve(file));
  const own = named.filter((file) => file.endsWith('.bracket'));
  const brackets = [...new Set([...own, ...(isAboutToken ? own.flatMap(groupBeside) : [])])];
  const withEnding = (ending: 'supplement' | 'tokens'): readonly GivenFile[] =>
    brackets
      .map((file) => file.replace(/bracket$/, ending))
      .filter((file) => existsSync(file) && isNew(file))
      .map(readBeside);
  return [
    ...brackets.filter(isNew).map(readBeside),
    ...withEnding('supplement'),
    ...(isAboutToken ? withEnding('tokens') : []),
  ];
}

function groupBeside(bracket: string): readonly string[] {
  const stemOf = (file: string): string => {
    const { name } = parse(file);
    return isDeviceId(parse(name).ext.slice(1)) ? parse(name).name : name;
  };
  const { dir, base } = parse(bracket);
  return readdirSync(dir || '.')
    .filter((file) => file !== base && file.endsWith('.bracket') && stemOf(file) === stemOf(base))
    .map((file) => join(dir, file));
}

/** For a device whose doubts file is not named, NAME.doubts and NAME.new.doubts beside its file are used, as `cert get` writes them. */
function doubtsBeside(files: readonly GivenFile[]): readonly GivenFile[] {
  const deviceOf = ({ bytes }: GivenFile): string | null => openMomentFile(bytes).device;
  const served = files
    .filter(({ kind, origin }) => kind === 'doubts' && origin !== 'attachment')
    .map(deviceOf);
  const lacksDoubts = (device: string | null): boolean =>
    served.length === 0 || (device !== null && !served.includes(device));
  const names = files
    .filter((file) => lacksDoubts(deviceOf(file)))
    .map(({ name }) => parse(name))
    .flatMap(({ dir, name }) => ['doubts', 'new.doubts'].map((ending) => join(dir, `${name}.${ending}`)))
    .filter((name) => existsSync(name) && !files.some((file) => resolve(file.name) === resolve(name)));
  return [...new Set(names)].map(readBeside);
}
