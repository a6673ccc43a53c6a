/**
 * Words what happened after a visitor used a control of the laboratory, such as stopping a node. The functions are pure, and state only what
 * was observed.
 */

import { controlSlots, type LabControl, type Narration } from '#console/view/lab/api.js';
import { siteNameOf } from '#console/view/lab/messages.js';
import { MINUTE } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { faultsOf, type LeapPassage } from '../leap-second/passage.js';
import {
  allRunning,
  answeringNodes,
  answerOf,
  certificateSince,
  CUT_LINK,
  decidedSince,
  heldClocks,
  isClusterStopped,
  leaderIn,
  offsetMsOf,
  recordsIn,
  STOPPED_NODE,
  type DecidedAudit,
  type LabObservation,
} from './observation.js';
import { listOf } from '../messages.js';
import type { Bilingual } from '#base/language.js';

export type SimpleControl = Exclude<LabControl, 'leap-second' | 'end-month' | 'skip-days' | 'steal-key'>;

interface NarrationScript {
  readonly deed: Bilingual;
  /** Returns null until the effect is observed. */
  readonly effect: (before: LabObservation, now: LabObservation) => Bilingual | null;
}

const [ONE, OTHER] = CUT_LINK;

const hearEachOther = (observation: LabObservation): readonly (boolean | undefined)[] => [
  answerOf(observation, ONE)?.hears.includes(OTHER),
  answerOf(observation, OTHER)?.hears.includes(ONE),
];

function leadership(before: LabObservation, now: LabObservation): Bilingual | null {
  const leader = leaderIn(now);
  if (leader === null) return null;
  const { en, ja } = siteNameOf(leader);
  return leader === leaderIn(before)
    ? { en: `${en} still leads.`, ja: `リーダーは${ja}のままです。` }
    : { en: `${en} was elected to lead.`, ja: `${ja}が新しいリーダーに選ばれました。` };
}

export const signedMs = (decided: DecidedAudit): string => {
  const ms = Math.round(offsetMsOf(decided));
  return `${ms < 0 ? '−' : ms > 0 ? '+' : ''}${Math.abs(ms)} ms`;
};

function ownClock(before: LabObservation, now: LabObservation): Bilingual | null {
  const decided = decidedSince(before.wrong, now.wrong);
  if (decided === null || decided.passed !== now.wrong.mayIssue) return null;
  const off = signedMs(decided);
  return decided.passed
    ? {
        en: `It was measured at ${off}, within the limit: it got a certificate, and may issue time-stamps.`,
        ja: `測定値は ${off} で許容範囲内です。証明書が発行され、タイムスタンプを発行できます。`,
      }
    : {
        en: `It was measured at ${off}, beyond the limit: it gets no certificate, and may issue no time-stamps.`,
        ja: `測定値は ${off} で許容範囲外です。証明書は発行されず、タイムスタンプも発行できません。`,
      };
}

const BACK: Bilingual = {
  en: 'That is the time which the clocks had kept, so they serve again without a release.',
  ja: '時計が保持していた時刻と一致するため、解除しなくても時刻の提供が再開されました。',
};

function holdover(_before: LabObservation, now: LabObservation): Bilingual | null {
  if (!allRunning(now, ({ holdoverLeft }) => holdoverLeft !== null)) return null;
  const minutes = Math.min(
    ...answeringNodes(now).map(({ holdoverLeft }) => Number((holdoverLeft ?? 0n) / MINUTE)),
  );
  return {
    en: `The clocks go on by their own oscillators, and confirm each other. Their error bounds grow, so the first would stop in ${minutes} minutes. In service, a frequency standard carries a site for days.`,
    ja: `時計は自分の発振器で動き続け、互いに確認し合います。誤差の上限が広がるため、早いものは ${minutes} 分後に止まります。実運用では、周波数標準器があれば数日間持ちこたえます。`,
  };
}

function jump(before: LabObservation, now: LabObservation): Bilingual | null {
  if (heldClocks(before).length > 0) return allRunning(now, ({ clock }) => clock === 'serving') ? BACK : null;
  if (!allRunning(now, ({ name, epoch }) => epoch > (answerOf(before, name)?.epoch ?? epoch))) return null;
  const { en, ja } = listOf(answeringNodes(now).map(({ name }) => name));
  return {
    en: `${en} each noticed that it contradicts their own oscillators, and stopped serving time.`,
    ja: `${ja}はそれぞれ自分の発振器との矛盾に気づき、時刻の提供を止めました。`,
  };
}

const scripts: Readonly<Record<SimpleControl, NarrationScript>> = {
  'stop-node': {
    deed: { en: 'Tokyo was killed without warning.', ja: '東京のノードを予告なしに強制終了しました。' },
    effect: (before, now) => (answerOf(now, STOPPED_NODE) === null ? leadership(before, now) : null),
  },
  'start-node': {
    deed: { en: 'Tokyo was started again.', ja: '東京のノードを再び起動しました。' },
    effect: (before, now) => {
      const own = answerOf(now, STOPPED_NODE);
      if (own === null || own.leader === '' || own.records < recordsIn(before)) return null;
      return {
        en: `It has caught up with the log: ${own.records} records.`,
        ja: `ログに追いつきました（${own.records} 件）。`,
      };
    },
  },
  'stop-cluster': {
    deed: {
      en: 'All nodes were killed without warning.',
      ja: 'すべてのノードを予告なしに強制終了しました。',
    },
    // The end of the lease is told as an obstacle.
    effect: () => null,
  },
  'start-cluster': {
    deed: { en: 'All nodes were started again.', ja: 'すべてのノードを再び起動しました。' },
    effect: (before, now) =>
      allRunning(now, ({ clock }) => clock !== 'searching') ? leadership(before, now) : null,
  },
  'cut-link': {
    deed: { en: 'The line between Osaka and Fukuoka was cut.', ja: '大阪・福岡間の回線を切断しました。' },
    effect: (_before, now) =>
      hearEachOther(now).every((hears) => hears === false)
        ? { en: 'They no longer hear each other.', ja: '両者は互いに通信できません。' }
        : null,
  },
  'mend-link': {
    deed: { en: 'The line between Osaka and Fukuoka was mended.', ja: '大阪・福岡間の回線を復旧しました。' },
    effect: (_before, now) =>
      hearEachOther(now).every((hears) => hears === true) &&
      allRunning(now, ({ leader }) => leader === leaderIn(now))
        ? { en: 'They hear each other again.', ja: '両者は再び通信しています。' }
        : null,
  },
  'set-right': {
    deed: { en: 'The clock of tsa-wrong was set right.', ja: 'tsa-wrong の時計を正しく合わせました。' },
    effect: ownClock,
  },
  'set-wrong': {
    deed: {
      en: 'The clock of tsa-wrong was put 700 ms ahead.',
      ja: 'tsa-wrong の時計を 700 ms 進めました。',
    },
    effect: ownClock,
  },
  'move-reference': {
    deed: { en: 'The reference clock jumped back by 200 ms.', ja: '基準時刻源を 200 ms 遅らせました。' },
    effect: jump,
  },
  'restore-reference': {
    deed: { en: 'The reference clock jumped to the true time.', ja: '基準時刻源を正しい時刻に戻しました。' },
    effect: jump,
  },
  'silence-reference': {
    deed: { en: 'The reference clock stopped answering.', ja: '基準時刻源の応答を止めました。' },
    effect: holdover,
  },
  'resume-reference': {
    deed: { en: 'The reference clock answers again.', ja: '基準時刻源の応答を再開しました。' },
    effect: (_before, now) =>
      allRunning(now, ({ clock, holdoverLeft }) => clock === 'serving' && holdoverLeft === null)
        ? {
            en: 'The clocks agree with it, and are synchronised again.',
            ja: '時計は基準時刻源と一致し、再び同期しました。',
          }
        : null,
  },
  'release-clocks': {
    deed: {
      en: 'The administrator signed an order that releases the clocks.',
      ja: '管理者が、時計を解除する指示に署名しました。',
    },
    effect: (_before, now) =>
      allRunning(now, ({ clock }) => clock === 'serving')
        ? { en: 'They serve time again.', ja: '時刻の提供が再開されました。' }
        : null,
  },
};

/** What has been observed since a control was used. */
export interface Trail {
  readonly lever: SimpleControl;
  readonly before: LabObservation;
  /** The first observation that showed the control's effect. */
  readonly effect: { readonly sight: LabObservation; readonly words: Bilingual } | null;
  readonly now: LabObservation;
  /** The longest interval between two certificates of the honest TSA. */
  readonly longestPauseMs: number;
}

export const startTrail = (lever: SimpleControl, before: LabObservation): Trail => ({
  lever,
  before,
  effect: null,
  now: before,
  longestPauseMs: 0,
});

export function extendTrail(trail: Trail, now: LabObservation): Trail {
  const last = trail.now.honest.certificate;
  const newest = now.honest.certificate;
  const pause = last === null || newest === null ? 0 : newest.receivedMs - last.receivedMs;
  const words = trail.effect === null ? scripts[trail.lever].effect(trail.before, now) : null;
  const effect = words === null ? trail.effect : { sight: now, words };
  return { ...trail, effect, now, longestPauseMs: Math.max(trail.longestPauseMs, pause) };
}

export function narrate(trail: Trail): Narration {
  const { lever, effect, now } = trail;
  const told = [scripts[lever].deed, ...(effect === null ? [] : [effect.words])];
  // A jump or a release reaches the clocks one by one, and only afterwards is it known which are held.
  const isUnderWay =
    effect === null && ['reference', 'release'].includes(controlSlots[lever]) && !isSplit(now);
  const obstacle = isUnderWay ? null : obstacleIn(now);
  if (obstacle !== null) return { ending: 'stopped', sentences: [...told, obstacle] };
  const rest = effect === null ? null : aftermath(trail, effect.sight);
  if (rest === null) return { ending: 'watching', sentences: told };
  return { ending: now.positions.isReferenceMoved ? 'misled' : 'goesOn', sentences: [...told, ...rest] };
}

const isSplit = ({ positions }: LabObservation): boolean => positions.isNodeStopped && positions.isLinkCut;

/** Why no certificate will be issued until another control is used; null while a TSA may still issue. */
export function obstacleIn(observation: LabObservation): Bilingual | null {
  if (observation.honest.mayIssue) return null;
  // A laboratory that is starting has no node yet either.
  if (isClusterStopped(observation) && observation.honest.certificates > 0)
    return {
      en: 'No node runs, so the lease of tsa-honest has ended, and it has stopped issuing by itself. Start the nodes again.',
      ja: 'ノードが 1 台も動いていないため、tsa-honest はリースが切れ、自ら発行を止めました。ノードを起動してください。',
    };
  if (observation.honest.isStopped)
    return {
      en: 'tsa-honest was stopped by an order, and gets no certificate until it is released.',
      ja: 'tsa-honest は停止指示を受けており、解除されるまで証明書は発行されません。',
    };
  if (isSplit(observation) && leaderIn(observation) === null)
    return {
      en: 'No two nodes reach each other, and one alone may not certify: no certificate is issued, and tsa-honest has stopped issuing by itself. Start Tokyo, or mend the line.',
      ja: '互いに通信できるノードがなく、1 台だけでは証明できません。証明書は発行されず、tsa-honest は自ら発行を止めました。東京を起動するか、回線を復旧してください。',
    };
  const held = heldClocks(observation);
  // A certificate needs the time of two nodes.
  if (held.length === 0 || observation.nodes.filter(({ isRunning }) => isRunning).length - held.length >= 2)
    return null;
  const { en, ja } = listOf(held);
  return {
    en: `The clocks of ${en} now wait for a person, because no clock follows a jump by itself: no certificate is issued, and tsa-honest has stopped issuing. Undo the jump, or release the clocks.`,
    ja: `${ja}の時計は人の判断を待っています。時計は時刻の飛びに自動では追従しないためです。証明書は発行されず、tsa-honest は発行を止めました。基準を元に戻すか、時計を解除してください。`,
  };
}

/** Null until a certificate was measured after the effect. */
function aftermath(trail: Trail, effect: LabObservation): readonly Bilingual[] | null {
  const { lever, before, now } = trail;
  const certificate = certificateSince(effect, now.honest);
  if (certificate === null || !now.honest.mayIssue) return null;
  const place = controlSlots[lever];
  if (place === 'tsa') return [{ en: 'tsa-honest was not affected.', ja: 'tsa-honest には影響しません。' }];
  const by = siteNameOf(certificate.node);
  const pause = (trail.longestPauseMs / 1000).toFixed(1);
  const number = certificate.sequence;
  const wasInterrupted = !before.honest.mayIssue || now.honest.interruptions > before.honest.interruptions;
  const service = wasInterrupted
    ? {
        en: `After ${pause} s without one, ${by.en} issued certificate ${number}, and tsa-honest may issue again.`,
        ja: `${pause} 秒の中断の後、${by.ja}が証明書 ${number} を発行し、tsa-honest は発行を再開しました。`,
      }
    : {
        en: `${by.en} issued certificate ${number}; the longest pause was ${pause} s, and tsa-honest never had to stop.`,
        ja: `${by.ja}が証明書 ${number} を発行しました。間隔は最長 ${pause} 秒で、tsa-honest は一度も止まっていません。`,
      };
  if (lever === 'stop-node' || lever === 'cut-link') {
    const majority = majorityIn(now);
    return majority === null ? null : [majority, service];
  }
  if (place !== 'reference' && place !== 'release') return [service];
  const decided = decidedSince(effect.wrong, now.wrong);
  return decided === null ? null : [belief(now, decided), service];
}

/** Names the leader and its followers; null if they are not a majority. */
function majorityIn(observation: LabObservation): Bilingual | null {
  const leader = leaderIn(observation);
  const led = answeringNodes(observation).filter(
    (node) => node.leader === leader && (node.name === leader || node.hears.includes(node.leader)),
  );
  if (led.length < 2) return null;
  const { en, ja } = listOf(led.map(({ name }) => name));
  return {
    en: `The certificates go on because a majority of the nodes still works together: ${en}.`,
    ja: `3 台のうち過半数（${ja}）が連携できているため、証明書の発行は続きます。`,
  };
}

function belief({ positions }: LabObservation, decided: DecidedAudit): Bilingual {
  const off = signedMs(decided);
  return positions.isReferenceMoved
    ? {
        en: `So they now believe a wrong time: tsa-wrong, which nobody touched, is measured at ${off}. The jump is in the log. In service, release a clock only after an independent clock has shown that the reference is right.`,
        ja: `つまり今は誤った時刻を信じています。何も変えていない tsa-wrong の測定値が ${off} になりました。時刻の飛びはログに残ります。実運用では、独立した時計で基準時刻源が正しいと確かめてから解除してください。`,
      }
    : { en: `tsa-wrong is measured at ${off} again.`, ja: `tsa-wrong の測定値は ${off} に戻りました。` };
}

export function narrateLeapSecond(passage: LeapPassage): Narration {
  const faults = faultsOf(passage);
  if (faults.length > 0) return { ending: 'wrong', sentences: faults };
  const { table, leap, reading, certificates, refused } = passage;
  const nodes = listOf(answeringNodes(passage.before).map(({ name }) => name));
  const [was, is] = [passage.before, passage.after].map(({ wrong }) =>
    wrong.decided === null ? '–' : signedMs(wrong.decided),
  );
  const offsets = [leap.taiMinusUtc - 1, leap.taiMinusUtc];
  const [earlier, later] = offsets.map((s) => certificates.filter((each) => each.taiMinusUtc === s).length);
  const sentences = [
    {
      en: `${nodes.en} inserted 23:59:60 and put that on record.`,
      ja: `${nodes.ja}が 23:59:60 を挿入し、ログに記録しました。`,
    },
    ...(reading === null
      ? []
      : [readAt(siteNameOf(reading.node), formatUtc(reading.tai, table).slice(11, 21))]),
    {
      en: `It disrupted no clock, because they count in TAI, which has no leap seconds: tsa-wrong, whose clock just counts on, was measured at ${was} before it and ${is} after it.`,
      ja: `時計はうるう秒のない TAI で数えているため、うるう秒では中断しませんでした。自走する tsa-wrong の時計の測定値は、直前が ${was}、直後が ${is} です。`,
    },
    {
      en: `All certificates verify: ${earlier} before it with TAI − UTC = ${offsets[0]} s, ${later} after it with ${offsets[1]} s, and none from within it (audits refused there: ${refused}).`,
      ja: `証明書はすべて検証できました。直前の ${earlier} 通は TAI − UTC = ${offsets[0]} 秒、直後の ${later} 通は ${offsets[1]} 秒で、うるう秒の間のものはありません（その間に断った時刻監査：${refused} 件）。`,
    },
  ];
  return { ending: passage.after.positions.isReferenceMoved ? 'misled' : 'goesOn', sentences };
}

const readAt = (place: Bilingual, label: string): Bilingual => ({
  en: `${place.en}’s clock read ${label}.`,
  ja: `${place.ja}の時計は ${label} を示しました。`,
});
