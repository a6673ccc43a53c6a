/** The findings about a node's clock and its time sources. */

import { isLoopback } from '#base/loopback.js';
import { boundOf, isInLeapHoldover } from '../../cluster-client/clocks.js';
import type { Clock, Status } from '../../cluster-client/messages.js';
import type { Bilingual } from '#base/language.js';
import { formatNs, formatRoughly } from '#base/time/duration-text.js';
import { noticedErrors } from '#base/time/monitor-votes.js';
import { NS_PER_MS } from '#base/time/types.js';
import { clockStateNames, HOLDOVER_DELAY } from '#reporting/diagnosis/clock-states.js';
import { describeStandard, describeStandardInJapanese } from '../standard-text.js';
import { found, type DoctorFinding } from './finding.js';

const isInOutage = ({ carriedBy }: Clock): boolean => carriedBy === 'standard' || carriedBy === 'oscillator';

/** Half of the holdover is spent, which is when the alert TaaHoldoverRunsOut fires. */
const isRunningOut = (clock: Clock): boolean =>
  isInOutage(clock) && clock.holdoverLeftNs <= clock.referenceAgeNs;

const isInBriefHoldover = (clock: Clock): boolean =>
  clock.holdoverAgeNs !== 0n &&
  clock.holdoverAgeNs < HOLDOVER_DELAY &&
  !isRunningOut(clock) &&
  clock.referenceJumpNs === 0n;

const NOTHING: Bilingual = { en: '', ja: '' };

const roughly = (ns: bigint): Bilingual => ({
  en: formatRoughly(ns),
  ja: formatRoughly(ns, 'ja'),
});

const carriers = {
  standard: { en: 'the frequency standard', ja: '周波数標準器' },
  oscillator: { en: "the host's oscillator", ja: 'ホストの発振器' },
} as const;

/** For a clock that is in an outage. Here and in the next function, the English continues a sentence about the clock's state. */
function describeOutage({ carriedBy, referenceAgeNs, holdoverLeftNs }: Clock): Bilingual {
  const carrier = carriedBy === 'standard' ? carriers.standard : carriers.oscillator;
  const silence = roughly(referenceAgeNs);
  const left = roughly(holdoverLeftNs);
  return {
    en: `: the reference has been silent for ${silence.en}, and ${carrier.en} carries the clock for another ${left.en}`,
    ja: `基準時刻源が ${silence.ja}前から応答せず、${carrier.ja}で時刻を維持できるのは、あと ${left.ja}です`,
  };
}

/** On a long path, the bound passes the limit between two polls, although the reference answers each of them. */
function describeWideBound(clock: Clock): Bilingual {
  const bound = boundOf(clock) ?? 0n;
  const limit = clock.syncLimitNs;
  if (clock.carriedBy !== 'reference' || bound <= limit) return NOTHING;
  const age = roughly(clock.referenceAgeNs);
  return {
    en: `: its bound of ${formatNs(bound)} is above taaAlarm (${formatNs(limit)}), and its reference last answered ${age.en} ago`,
    ja: `不確かさ ${formatNs(bound)} が taaAlarm（${formatNs(limit)}）を超えています。基準時刻源の最後の応答は ${age.ja}前です`,
  };
}

export function clockFindings(
  { node, nodes }: Pick<Status, 'node' | 'nodes'>,
  clock: Clock,
): readonly DoctorFinding[] {
  const kind = nodes.find((member) => member.node === node)?.kind;
  const isAtLeap = isInLeapHoldover(clock);
  return [
    ...(kind === 'witness' || isAtLeap ? [] : stateFindings(node, kind, clock)),
    ...clock.clockPeers
      .filter(({ verdict }) => verdict === 'disagree')
      .map(({ name }) =>
        found('peerDisagrees', node, {
          en: `its clock contradicts that of ${name}`,
          ja: `${name} の時計と一致しません`,
        }),
      ),
    ...(isAtLeap ? [] : clock.sources.flatMap((source) => sourceFindings(node, source))),
    ...(kind === 'witness' ? [] : standardFindings(node, clock)),
    ...(kind === 'witness' ? [] : [monitorsNote(node, clock)]),
  ];
}

function stateFindings(node: string, kind: string | undefined, clock: Clock): readonly DoctorFinding[] {
  const why = isInOutage(clock) ? describeOutage(clock) : describeWideBound(clock);
  if (isInBriefHoldover(clock)) {
    const end = isInOutage(clock) ? '; it then stops' : '';
    return [
      found('holdover', node, {
        en: `its clock has been in holdover for less than ten minutes${why.en}${end}`,
        ja: why.ja,
      }),
    ];
  }
  const state = clock.state ?? 'unknown';
  // Like a witness, a standby needs no clock to be healthy.
  if (state === 'synchronised' || kind === 'standby') return [];
  const name = state === 'holdover' ? 'longHoldover' : state === 'quarantined' ? state : 'clockState';
  return [
    found(name, node, {
      en: `its clock is in the state ${state}${why.en}`,
      ja: [`時計の状態は「${clockStateNames.ja[state] ?? state}」です`, why.ja].filter(Boolean).join('。'),
    }),
  ];
}

function sourceFindings(node: string, source: Clock['sources'][number]): readonly DoctorFinding[] {
  const { name, role, address, reach, unanswered, rejected, refusals } = source;
  const denied = refusals.flatMap((refusal) => (refusal.denied ? [refusal.address] : []));
  // The node's own finding CLOCK_DENIED names the cause, which is not the firewall.
  if (reach !== 0 || address.split(', ').every((one) => denied.includes(one))) return [];
  if (unanswered === 0n && rejected === 0n)
    return [
      found('sourceUntried', node, {
        en: `the source ${name} has not answered yet`,
        ja: `時刻源 ${name} から、まだ応答がありません`,
      }),
    ];
  const hint =
    role === 'standard' ? '; if its server runs, check that it has the key as an AES-CMAC key' : '';
  return [
    {
      ...found('sourceUnusable', node, {
        en: `the source ${name} gave no usable answer to its last queries${hint}`,
        ja: `時刻源 ${name} から、使用できる応答がありません`,
      }),
      source: name,
    },
  ];
}

function describeReserve({ carriedBy, holdoverLeftNs }: Clock): Bilingual {
  if (carriedBy !== 'reference') return NOTHING;
  const left = roughly(holdoverLeftNs);
  return {
    en: `; without the reference its clock would last ${left.en}`,
    ja: `。基準時刻源が途絶えても、時刻を ${left.ja}維持できます`,
  };
}

function standardFindings(node: string, clock: Clock): readonly DoctorFinding[] {
  if (clock.standard === null) return [];
  const reserve = describeReserve(clock);
  const detail = {
    en: describeStandard(clock.standard) + reserve.en,
    ja: describeStandardInJapanese(clock.standard) + reserve.ja,
  };
  return [found('standard', node, detail)];
}

/**
 * What the standards of the cluster lack as a whole. Two sites may use one private address for two devices, so that is only a note.
 * @param clocks of the nodes that answer
 */
export function standardsNotes(members: Status['nodes'], clocks: readonly Clock[]): readonly DoctorFinding[] {
  const used = clocks.flatMap(({ node, site, sources }) =>
    sources.flatMap(({ role, address }) => (role === 'standard' ? [{ node, site, address }] : [])),
  );
  const shared = [...new Set(used.map(({ address }) => address))].flatMap((address) => {
    const sites = new Set(used.filter((use) => use.address === address).map(({ site }) => site));
    if (sites.size < 2 || address === '' || isLoopback(address)) return [];
    return found('sharedStandard', null, {
      en: `the sites ${[...sites].join(' and ')} read a frequency standard at ${address}, which may be one device`,
      ja: `拠点 ${[...sites].join('、')} が、同じアドレス ${address} の周波数標準器を使っています`,
    });
  });
  const voters = members.filter(({ kind }) => kind !== 'standby').map(({ node }) => node);
  const without = clocks.filter(({ node, standard }) => standard === null && voters.includes(node));
  if (used.length === 0 || 2 * without.length < voters.length) return shared;
  const names = without.map(({ node }) => node);
  return [
    ...shared,
    found('fewStandards', null, {
      en: `only a minority of the voters has a frequency standard, which is missing at ${names.join(' and ')}`,
      ja: `${names.join('、')} に周波数標準器がありません`,
    }),
  ];
}

/** What the monitors that answer would notice of a false reference. */
function monitorsNote(node: string, clock: Clock): DoctorFinding {
  const heard = clock.sources
    .filter(({ role, authenticated, reach }) => role === 'monitor' && authenticated && reach !== 0)
    // A monitor that answered while the clock had no time was not compared. Half its round trip is the least that it leaves open.
    .map((source) => ({
      ...source,
      uncertaintyNs: source.lastUncertaintyNs || source.lastDelayNs / 2n,
    }));
  const { alarmNs, stopNs } = noticedErrors(heard, boundOf(clock) ?? 0n);
  if (alarmNs === null) return found('fewMonitors', node);
  const inMs = (ns: bigint): string => `${(ns + NS_PER_MS - 1n) / NS_PER_MS} ms`;
  const reports = {
    en: `its monitors would report an error of the reference from about ${inMs(alarmNs)}`,
    ja: `基準時刻源の誤差が約 ${inMs(alarmNs)} 以上になると警報を出し`,
  };
  if (stopNs !== null)
    return found('monitors', node, {
      en: `${reports.en}, and stop the clock from about ${inMs(stopNs)}`,
      ja: `${reports.ja}、約 ${inMs(stopNs)} 以上になると時計を止めます`,
    });
  return found('fewMonitors', node, {
    en: `${reports.en}, but a false reference would not stop its clock (authenticated monitors that answer: ${heard.length})`,
    ja: `${reports.ja}ますが、時計は止まりません（応答する認証付きの監視用時刻源は ${heard.length} 台）`,
  });
}
