/** Has the working tree and a release each fetch the evidence for a token from the same log, and judge the token with each selection of that evidence. */

import { DAY, taiNs, type TaiNs } from '#base/time/types.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import type { directorySource } from '#operations/auditor/evidence/source.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  differingFields,
  evidenceChoices,
  type AnswerDifference,
  type AnswerResult,
  type Comparison,
  type EvidenceChoice,
  type TokenFacts,
} from './difference.js';
import type { Program, Programs } from './program.js';

export type EvidenceLog = Parameters<typeof directorySource>[0];
type Files = readonly Uint8Array[];

const AGE_OF_PROOF = 365n * DAY;

export interface Question {
  readonly story: string;
  readonly facts: TokenFacts;
  readonly token: Uint8Array;
  /** The TSA whose evidence is fetched. */
  readonly device: string;
  /** Another host that has, or once had, the token's unit. */
  readonly partner: string | null;
  readonly trust: BundleTrust;
  readonly log: EvidenceLog;
  /** The token's evidence, as a program fetched it when the log was shorter. Empty if the history has none. */
  readonly earlyFiles: (program: Program) => Promise<Files>;
  readonly otherMoment: TaiNs;
}

export async function compareAnswers(
  programs: Programs,
  questions: readonly Question[],
  replay: string,
): Promise<Comparison> {
  const verdicts: string[] = [];
  const differences: AnswerDifference[] = [];
  for (const question of questions) {
    const { story, facts } = question;
    const ofRelease = await choicesOfEvidence(programs.released, question);
    const ofTree = await choicesOfEvidence(programs.current, question);
    const judgeReleased = (evidence: EvidenceChoice): AnswerResult =>
      judge(programs.released, question, ofRelease[evidence], evidence);
    const releasedWith = (evidence: EvidenceChoice): AnswerResult['answer'] => judgeReleased(evidence).answer;
    for (const evidence of evidenceChoices) {
      const released = judgeReleased(evidence);
      const current = judge(programs.current, question, ofTree[evidence], evidence);
      verdicts.push(current.answer);
      const fields = differingFields(released, current);
      if (fields.length > 0)
        differences.push({
          subject: 'answer',
          replay,
          story,
          facts,
          evidence,
          fields,
          released,
          current,
          releasedWith,
        });
    }
  }
  return { verdicts, differences };
}

export async function choicesOfEvidence(
  program: Program,
  question: Question,
): Promise<Readonly<Record<EvidenceChoice, Files>>> {
  const own = await fetchOwnFiles(program, question);
  const other = await fetchOtherFiles(program, question);
  const early = await question.earlyFiles(program);
  const { partner } = question;
  const ofPartner = partner === null ? [] : await fetchOwnFiles(program, { ...question, device: partner });
  const both = (first: Files, second: Files): Files =>
    first.length === 0 || second.length === 0 ? [] : [...first, ...second];
  const doubts = own.filter((file) => kindOfEvidence(file) === 'doubts');
  const stamp = { token: readToken(question), files: own };
  return {
    'from the log': own,
    own,
    other,
    early,
    'own and other': both(own, other),
    'early and own': both(early, own),
    'early and other': both(early, other),
    'own and partner’s': both(own, ofPartner),
    'own bracket alone': own.slice(0, 1),
    'early and new doubts': both(early, doubts),
    'old proof file': own.length === 0 ? [] : [program.answers.proof.encodeProofFile([stamp])],
  };
}

/** Asks the examination, as `taactl cert verify` does. */
export function judge(
  { answers, crypto }: Program,
  question: Question,
  files: Files,
  choice: string = 'own',
): AnswerResult {
  const token = readToken(question);
  const isFromLog = choice === 'from the log';
  const present =
    choice === 'old proof file' ? taiNs(token.made.latest + AGE_OF_PROOF) : answers.present.JUST_FETCHED;
  const { verdict, byAudits } = answers.questions.askAboutMoment(
    answers.pools.TaaPools.ofTrust(question.trust, crypto.nodeVerifier, present),
    isFromLog ? [] : files.map((bytes) => ({ bytes })),
    { ...answers.moment.queryOfToken(token), ...(isFromLog && { fromLog: { files } }) },
  );
  return {
    answer: verdict?.answer ?? 'noEvidence',
    reason: answers.render.asClauses(verdict?.reasons ?? [], 'auditor').en,
    headline: byAudits?.ok === true ? answers.words.describeMoment(byAudits).title.en : '',
    judgement: withoutExplanation(byAudits),
  };
}

/** The explanation only feeds the details for people, which kept screens test. */
function withoutExplanation(judgement: AnswerResult['judgement']): AnswerResult['judgement'] {
  if (judgement?.ok !== true) return judgement;
  const verdict = { ...judgement };
  delete verdict.explanation;
  return verdict;
}

function readToken({ token }: Question): TimeStampToken {
  const read = readTimeStampToken(token);
  if (read === null) throw new Error('the generated token cannot be read');
  return read;
}

export function fetchOwnFiles(
  program: Program,
  { token, device, log }: Pick<Question, 'token' | 'device' | 'log'>,
): Promise<Files> {
  const { source, moment } = program.answers;
  const query = moment.readMomentQuery({ token });
  if ('ok' in query) throw new Error(query.message);
  return emptyIfNotFound(program, async () => {
    const from = source.directorySource(withErrorsOf(program, log), { device, identity: device });
    return (await source.evidenceOfMoment(from, { token }, query.when)).files;
  });
}

function fetchOtherFiles(program: Program, { device, log, otherMoment }: Question): Promise<Files> {
  const { momentFilesFromLog } = program.answers.bracket;
  const when = { earliest: taiNs(otherMoment), latest: taiNs(otherMoment) };
  return emptyIfNotFound(program, async () => {
    const { bracket, supplement } = await momentFilesFromLog(withErrorsOf(program, log), device, when);
    return [bracket, supplement ?? []].flat();
  });
}

async function emptyIfNotFound({ errors }: Program, fetch: () => Promise<Files>): Promise<Files> {
  try {
    return await fetch();
  } catch (error) {
    if (error instanceof errors.RpcError && error.reason === 'NOT_FOUND') return [];
    throw error;
  }
}

/** A program recognises a refusal by its own class, and the logs of the tests refuse with the class of the working tree. */
function withErrorsOf({ errors }: Program, log: EvidenceLog): EvidenceLog {
  const translate = (error: unknown): never => {
    throw error instanceof RpcError ? new errors.RpcError(error.reason) : error;
  };
  return {
    ...log,
    body: (...request) => log.body(...request).catch(translate),
    checkpoint: (...request) => log.checkpoint(...request).catch(translate),
  };
}
