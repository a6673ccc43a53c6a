/** Collects the files of `taactl cert verify`: the arguments, those that flags name, and those that `cert get` wrote beside them. */

import { existsSync, readdirSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import { isSignedData } from '#evidence/file-kinds.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { isDeviceId } from '#operations/cluster-client/device-lookup.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readFileOf } from '#operations/operator/trust.js';
import { kindByName } from '#verifier/documents/names.js';
import { listAttachments, type AuditFile } from '#verifier/examination/audits.js';
import { recognise, unarmoured } from '#verifier/examination/kinds.js';
import { NO_EVIDENCE, readInputToVerify } from './files.js';
import type { PrintedInput } from './printed.js';

export interface GivenFile extends AuditFile {
  readonly name: string;
  readonly origin: 'argument' | 'beside' | 'attachment';
}

interface FileFlags {
  readonly receipt?: string | undefined;
  readonly doubts?: string | undefined;
  readonly token?: string | undefined;
}

/** @throws CliError usage, with what is wrong with a file that holds no readable evidence */
export function refuseUnreadable({ name, isDemanded }: GivenFile): never {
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

function readGiven(name: string, origin: GivenFile['origin'], flag = 'FILE'): GivenFile {
  const file = readFileOf(flag, name);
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
  const given = named.filter((name) => name !== printed?.file).map((name) => readGiven(name, 'argument'));
  const audits = printed === null ? withReceipt(given, flags.receipt) : [...attachedFiles(printed), ...given];
  const all = [...audits, ...filesBeside(named, flags.token !== undefined)];
  if (flags.doubts !== undefined) all.push(readDemandedDoubts(flags.doubts));
  return [...all, ...doubtsBeside(all)];
}

/** A sound file of another kind, such as a bracket, would verify, and an older doubts file beside the evidence would then decide. */
function readDemandedDoubts(name: string): GivenFile {
  const file = { ...readGiven(name, 'argument', '--doubts'), isDemanded: true };
  // The examination says what is wrong with a file of no known kind.
  if (!['doubts', 'evidence', 'proof', 'unknown'].includes(file.kind)) refuseUnreadable(file);
  return file;
}

const attachedFiles = (printed: PrintedInput): readonly GivenFile[] =>
  listAttachments(printed).map((file) => ({ ...file, name: printed.file, origin: 'attachment' }));

/** With --receipt, the first file that is no supporting file supplies the certificate, even if it is a receipt itself. */
function withReceipt(files: readonly GivenFile[], receiptName: string | undefined): readonly GivenFile[] {
  const subject = files.find(({ kind }) => !['doubts', 'evidence', 'proof', 'lists'].includes(kind));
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
      .map((file) => readGiven(file, 'beside'));
  return [
    ...brackets.filter(isNew).map((file) => readGiven(file, 'beside')),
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
  return [...new Set(names)].map((name) => readGiven(name, 'beside', '--doubts'));
}
