/**
 * `taactl cert get`: fetches evidence of any age from the log, either the certificate of one audit or the bracket around a moment, together
 * with the TSA's current doubts file.
 */

import { existsSync } from 'node:fs';
import { format, parse } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import type { DeviceEvidence, FetchedDoubts } from '#operations/auditor/evidence/source.js';
import { freeTextIn } from '#operations/auditor/evidence/free-text.js';
import { describeRefusal } from '#evidence/messages/answers.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { isDoubtsFile, readMomentQuery, type Asked } from '#evidence/moment/index.js';
import { readAnchorsFile } from '#evidence/moment/anchors.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { readEvidenceFile } from './files.js';
import { answerFetchedMoment } from './answers.js';
import { momentFromFlags, finalFlag } from './verify.js';
import { fetchMoment, withLog, withSource, type LogFlags } from './logs.js';
import { bracketNotWritten, doubtsBesideKept, doubtsNotWritten, fileLine, freeTextLine } from './get-text.js';
import { lineFields, printAnswer } from './moment-text.js';
import {
  findNamedGenesis,
  genesisHashOption,
  requireNamedGenesis,
  type NamingFlags,
} from '../../cli/named-taa.js';
import { command } from '../../cli/options.js';
import { languageOption, terminalLanguage } from '../../cli/language.js';
import { replaceFile } from '../../../shared/output/output.js';
import { deviceId, print, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { flag, optionalString } from '../../../shared/options.js';
import { tsaRootsOption } from '../audit/anchors.js';
import { readRoots } from '../archive/shared.js';

interface GetFlags extends LogFlags, NamingFlags {
  readonly out: string;
  readonly final?: boolean | undefined;
  readonly tsaRoots?: string | undefined;
}

export const getCommand = command(
  'get [device] [sequence]',
  {
    summary: 'Fetch the evidence for one audit, a moment or a time-stamp token',
    details: "The evidence may be of any age. It comes with the TSA's current doubts file.",
    examples: ['taactl cert get tsa-1 7 --out audit-7', 'taactl cert get --token contract.tsr'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .positional('device', optionalString(`${deviceId.describe}; with --token it is found from the signer`))
      .positional('sequence', { type: 'number', describe: 'number of the audit, from 1' })
      .option(
        'at',
        optionalString('fetch the audits around this time instead of one audit, e.g. 2026-11-24T12:00:00Z'),
      )
      .option('token', optionalString('like --at, for the time of this RFC 3161 token'))
      .conflicts('at', 'token')
      .option('doubts-only', flag('fetch only the current doubts file, for evidence that you have'))
      .option('final', finalFlag)
      .option('tsa-roots', tsaRootsOption)
      .option(
        'out',
        optionalString(
          'writes OUT.doubts, and OUT.receipt and OUT.p7m or for a moment OUT.bracket; if needed OUT.supplement, OUT.tokens, and OUT.DEVICE.* for TSAs that share the unit; with --tsa-roots also OUT.anchors; default with --token: its file without the extension',
        ),
      )
      .option(
        'data-dir',
        optionalString('read an archive, a backup or a copied data directory instead of a node'),
      )
      .option('genesis-hash', genesisHashOption)
      .option('language', languageOption('language of the answer; ja shows Japan time')),
  async (given, session) => {
    if (given.device === undefined && given.token === undefined)
      throw usageError('name the device, or give a time-stamp token with --token FILE');
    const flags = {
      ...given,
      out: given.out ?? defaultOut(given.token),
      language: terminalLanguage(given, session),
    };
    const { sequence } = flags;
    const asked = momentFromFlags(flags);
    if ([sequence !== undefined, asked !== null, flags.doubtsOnly].filter(Boolean).length !== 1)
      throw usageError(
        'give the number of an audit, or --at TIME or --token FILE for the evidence about a moment, or --doubts-only',
      );
    if (flags.final && asked === null)
      throw usageError('--final is for the answer about a moment; judge a receipt with taactl cert verify');
    if (flags.tsaRoots !== undefined && asked === null)
      throw usageError('--tsa-roots is for the answer about a moment; give --at TIME or --token FILE');
    if (flags.genesisHash !== undefined && asked === null)
      throw usageError(
        '--genesis-hash is for the answer about a moment; judge a receipt with taactl cert verify',
      );
    requireReplaceable(`${flags.out}.doubts`);
    if (asked !== null) await getBracket(flags, session, asked);
    else if (sequence !== undefined) await getReceipt(flags, session, sequence);
    else await getDoubts(flags, session);
  },
);

function defaultOut(token: string | undefined): string {
  if (token === undefined) throw usageError('give --out NAME, the prefix of the output files');
  const { dir, name } = parse(token);
  return format({ dir, name });
}

function requireNew(names: readonly string[]): void {
  for (const name of names) if (existsSync(name)) throw usageError(`${name} exists; choose another --out`);
}

/** A doubts file is replaced by the next one, like a revocation list. Nothing else is overwritten. */
function requireReplaceable(name: string): void {
  if (existsSync(name) && !isDoubtsFile(readEvidenceFile(name, '--out'))) requireNew([name]);
}

/**
 * If the existing doubts file is newer or has a doubt that the fetched one lacks, it is kept and the new one is written beside it.
 * @returns the line and the JSON of the output, and the file that was kept
 */
async function writeDoubts({ out }: Pick<GetFlags, 'out'>, doubts: FetchedDoubts, genesisFile: Uint8Array) {
  if (!doubts.ok) {
    const document = { doubts: null, doubtsMissing: doubts.message };
    return { line: doubtsNotWritten(doubts.message), document, kept: [] };
  }
  const { knowsMore } = await import('#operations/auditor/evidence/source.js');
  const usual = `${out}.doubts`;
  const held = existsSync(usual) ? [readEvidenceFile(usual, '--out')] : [];
  const kept = held.filter((file) => knowsMore(file, doubts.file, genesisFile));
  const name = kept.length === 0 ? usual : `${out}.new.doubts`;
  requireReplaceable(name);
  await replaceFile(name, doubts.file, 0o644);
  const line = kept.length === 0 ? fileLine('doubts', name) : doubtsBesideKept(name, usual);
  return { line, document: { doubts: name }, kept };
}

async function getDoubts(flags: GetFlags, session: Session): Promise<void> {
  const [doubts, genesisFile] = await withSource(
    flags,
    session,
    async (source) => [await source.doubts(), await source.genesisFile()] as const,
  );
  if (!doubts.ok) throw doubts.error ?? new CliError(exitCodes.failed, 'NO_DOUBTS_FILE', doubts.message);
  const { document, line } = await writeDoubts(flags, doubts, genesisFile);
  print(session, flags, document, () => renderFields(lineFields([line], flags.language)));
}

async function getReceipt(flags: GetFlags, session: Session, sequence: number): Promise<void> {
  if (!Number.isSafeInteger(sequence) || sequence < 1)
    throw usageError('SEQUENCE must be a whole number, at least 1');
  const names = { receipt: `${flags.out}.receipt`, certificate: `${flags.out}.p7m` };
  requireNew(Object.values(names));
  const [receipt, doubts, genesisFile] = await withSource(
    flags,
    session,
    async (source) =>
      [await source.receipt(sequence), await source.doubts(), await source.genesisFile()] as const,
  );
  const { writeTogether } = await import('#operations/operator/new-files.js');
  writeTogether([
    { file: names.receipt, contents: receipt },
    { file: names.certificate, contents: decodeReceipt(receipt).certificate },
  ]);
  const { document, line } = await writeDoubts(flags, doubts, genesisFile);
  const lines = [fileLine('receipt', names.receipt), fileLine('certificate', names.certificate), line];
  print(session, flags, { ...names, ...document }, () => renderFields(lineFields(lines, flags.language)));
}

async function getBracket(flags: GetFlags, session: Session, asked: Asked): Promise<void> {
  const file = `${flags.out}.bracket`;
  const anchorsFile = `${flags.out}.anchors`;
  requireNew(flags.tsaRoots === undefined ? [file] : [file, anchorsFile]);
  const question = readMomentQuery(asked);
  if ('ok' in question) {
    if (!question.codes.includes('TOKEN_ALTERED')) throw usageError(`--token: ${question.message}`);
    const document = { verified: false, reasons: question.codes, answer: 'altered', covered: false };
    const fields = lineFields([bracketNotWritten], flags.language);
    printAnswer(session, flags, describeRefusal(question), document, fields);
    session.exitCode = exitCodes.verificationFailed;
    return;
  }
  // An authenticated connection names the TAA, and a directory does not.
  const named =
    flags.dataDir === undefined ? findNamedGenesis(flags, session) : requireNamedGenesis(flags, session);
  const roots = flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots);
  const { devices, inLog, fromLog, files, genesisFile } = await withLog(flags, session, async (log) => {
    const evidence = await fetchMoment(log, flags, question);
    const devices: FetchedDevice[] = [];
    for (const one of [evidence, ...evidence.others]) {
      const out = one === evidence ? flags.out : `${flags.out}.${one.source.device}`;
      devices.push({ ...one, out, anchors: roots && (await one.source.anchors(one.bracket, roots)) });
    }
    return { ...evidence, devices };
  });
  const { document, lines, kept } = await writeEvidence(devices, genesisFile, roots !== null);
  const anchors = devices.flatMap((one) => (one.anchors && readAnchorsFile(one.anchors)) ?? []);
  // Without --genesis, the answer depends on trusting the node. The file can be verified again elsewhere.
  const { genesis, hash } = named ?? verifyGenesis(genesisFile, nodeVerifier);
  answerFetchedMoment(
    { flags, session, genesis, hash: hexOf(hash), isTheirs: named === null },
    [...files, ...kept],
    asked,
    {
      names: new Map(devices.map(({ source }) => [source.device, source.name])),
      inLog,
      fromLog,
      isOfCopy: flags.dataDir !== undefined,
      ...(roots && { outside: { roots, anchors } }),
      fields: lineFields(lines, flags.language),
      document,
    },
  );
}

interface FetchedDevice extends DeviceEvidence {
  /** The names of its files begin with this. */
  readonly out: string;
  readonly anchors: Uint8Array | null;
}

const NEW_KINDS = ['bracket', 'supplement', 'tokens', 'anchors'] as const;

const newFilesOf = (device: FetchedDevice) =>
  NEW_KINDS.flatMap((kind) => {
    const contents = device[kind];
    return contents === null ? [] : [{ kind, file: `${device.out}.${kind}`, contents }];
  });

/** @returns the output that names the files and the free text in them, and the doubts files that were kept */
async function writeEvidence(
  devices: readonly FetchedDevice[],
  genesisFile: Uint8Array,
  wantsAnchors: boolean,
) {
  const { writeTogether } = await import('#operations/operator/new-files.js');
  const files = devices.flatMap(newFilesOf);
  // `cert verify` would read a supplement of another moment beside the new bracket.
  requireNew([...files.map(({ file }) => file), ...devices.map(({ out }) => `${out}.supplement`)]);
  for (const { out } of devices) requireReplaceable(`${out}.doubts`);
  writeTogether(files);
  const written = [];
  for (const device of devices) {
    const { out, supplement, tokens, anchors, fetched } = device;
    const doubts = await writeDoubts(device, fetched, genesisFile);
    const names = newFilesOf(device).map(({ kind, file }) => fileLine(kind, file));
    const document = {
      bracket: `${out}.bracket`,
      supplement: supplement && `${out}.supplement`,
      ...(tokens && { tokens: `${out}.tokens` }),
      ...doubts.document,
      ...(wantsAnchors && { anchorsFile: anchors && `${out}.anchors` }),
    };
    written.push({ document, lines: [...names, doubts.line], kept: doubts.kept });
  }
  const freeText = files.flatMap(({ file, contents }) =>
    freeTextIn(contents).map((found) => ({ file, ...found })),
  );
  const [own, ...groupFiles] = written.map(({ document }) => document);
  return {
    document: { ...own, groupFiles, freeText },
    lines: [...written.flatMap(({ lines }) => lines), ...freeText.map(freeTextLine)],
    kept: written.flatMap(({ kept }) => kept),
  };
}
