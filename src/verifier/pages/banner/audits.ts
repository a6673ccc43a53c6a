/** Chooses the verification page's banner for an audit certificate, a token, a moment, the TAA's status file, or files that give no answer. */

import type { TaiNs } from '#base/time/types.js';
import { bilingual, type Presentation } from '#evidence/messages/text.js';
import type { Wanted } from '../fetched-files.js';
import { presentAnswer, presentNoAnswer } from '../outcome-messages.js';
import type { InputProblem, NoAnswer, VerifyOutcome } from '../outcome.js';
import { stepOfAnswer } from './advice.js';
import { bannerWith, joinLines, type Banner, type Means } from './banner.js';
import { fetchStep, notFetched, serverLines, warningStep } from './fetching.js';

export type AuditsBanner = Banner & Pick<Presentation, 'sections'>;

/** Their remedies name the button. */
const mendedByRemoving: readonly InputProblem[] = ['knownFiles', 'readableGenesis', 'ownProof', 'ownGenesis'];

const getAgain = bilingual(
  'Get the evidence again from its sender or from the TAA.',
  '提供者か TAA から、証拠を入手し直してください。',
);

export function bannerOfNoAnswer(outcome: NoAnswer, { isGiven }: Means): AuditsBanner {
  const shown = presentNoAnswer(outcome);
  const { files = [] } = outcome;
  if (outcome.is === 'refused' && files.length === 0)
    return { ...bannerWith(shown, null, [{ text: getAgain }], [shown.lead]), sections: shown.sections };
  const isMended = outcome.is === 'refused' || mendedByRemoving.includes(outcome.lack);
  return isMended && files.length > 0 && files.every(isGiven)
    ? { ...shown, action: { is: 'remove', files } }
    : shown;
}

/** The published evidence file of this device has its current doubts. */
export function wantedFor(outcome: VerifyOutcome): Wanted {
  const isCertificate = outcome.is === 'certificate' || outcome.is === 'attachedCertificate';
  if (isCertificate) return { tokens: [], devices: [outcome.judged.audit.statement.audited.device] };
  const device = 'verdict' in outcome ? outcome.verdict?.device : null;
  return { tokens: [], devices: device == null ? [] : [device] };
}

/** @param tsa the name of the TSA, if its evidence file is known */
export function bannerOfAudits(
  outcome: VerifyOutcome,
  now: TaiNs,
  means: Means,
  tsa: string | null = null,
): AuditsBanner {
  if (outcome.is === 'lacking' || outcome.is === 'refused') return bannerOfNoAnswer(outcome, means);
  const answer = presentAnswer(outcome, now, tsa);
  const { advice, hint, limit = null, lead, sections } = answer;
  if (outcome.is === 'unopened') return answer;
  const byFetching = fetchStep(means, advice === undefined ? 'reports' : 'answer');
  const ofAdvice = byFetching === null && advice !== undefined ? stepOfAnswer(advice, means) : null;
  const ofHint = hint === undefined ? null : { text: hint };
  const hasFailed = means.offer?.state === 'failed' && answer.tone !== 'bad';
  const isOpen = advice !== undefined || hasFailed || answer.tone === 'good';
  const steps = isOpen
    ? [byFetching, warningStep(means), ofAdvice, ofHint]
    : [ofHint, warningStep(means), byFetching];
  const head = hasFailed ? ({ tone: 'doubt', title: notFetched } as const) : answer;
  const grounds = [hasFailed ? answer.title : null, lead];
  const lines = [limit, ...serverLines(means), ...grounds].filter((line) => line !== null);
  const onPaper = { tone: head.tone, title: head.title, lead: joinLines(lines) };
  return { ...bannerWith(head, limit, steps, grounds), sections, onPaper };
}
