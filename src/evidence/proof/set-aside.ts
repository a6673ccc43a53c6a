/**
 * Decides whether an unusable file of evidence is ignored, or makes the check fail. Whoever sends files can damage one, so a damaged file must
 * not hide the answer that the other files give. But if the only doubts file is damaged, the user must be told so, and not "no list of doubts
 * is given". So an unusable file makes the check fail only if the answer lacks evidence of that file's kind.
 */

import type { Judged } from '../moment/rules/answer.js';
import type { Verdict } from '../answer/token-verdict.js';
import type { EvidenceKind } from '../file-kinds.js';
import type { JudgedMoment } from '../moment/index.js';

export type Need = 'audits' | 'supplement' | 'doubts' | 'list';

const supplies: Readonly<Record<EvidenceKind, readonly Need[]>> = {
  proof: ['audits', 'doubts'],
  evidence: ['audits', 'doubts'],
  lists: ['list'],
  doubts: ['doubts'],
  bracket: ['audits'],
  supplement: ['supplement'],
  receipt: ['audits'],
};

export const allNeeds: readonly Need[] = ['audits', 'supplement', 'doubts', 'list'];

/** @param kind null if nothing tells what the file was */
export const couldSupply = (kind: EvidenceKind | null, needs: readonly Need[]): boolean =>
  needs.some((need) => kind === null || supplies[kind].includes(need));

export const needsOfCertificate = ({ doubts }: Judged): readonly Need[] =>
  doubts.state === 'missing' ? ['doubts'] : [];

export const needsOfVerdict = ({ missingLists }: Verdict): readonly Need[] =>
  missingLists === undefined ? [] : ['list'];

/** @param used the kinds of the files that verify */
export function needsOfMoment(judged: JudgedMoment, used: readonly (EvidenceKind | null)[]): readonly Need[] {
  const { answer, missing, group, record, isOfOtherDevice } = judged;
  const hasBracket = used.includes('bracket') || used.includes('proof');
  const devices = [judged, ...group.flatMap((member) => member.judged ?? [])];
  const lacks: Readonly<Record<Need, boolean>> = {
    audits: !hasBracket || isOfOtherDevice === true || group.some(({ state }) => state === 'notGiven'),
    supplement: missing.includes('supplement') || (answer === 'notShown' && !used.includes('proof')),
    doubts: devices.some(({ doubts }) => doubts.state === 'missing'),
    list: record?.recorded === false && record.because === 'LIST_NOT_GIVEN',
  };
  return allNeeds.filter((need) => lacks[need]);
}
