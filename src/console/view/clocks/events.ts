/** Turns the codes and nanosecond values of clock records into readable sentences. */

import { length } from '../format.js';
import { translate, type Language } from '../language.js';

type Sentences = Readonly<Record<string, readonly [en: string, ja: string]>>;

/** Why the state of a clock changed. */
export const transitionReasons = {
  firstSample: ['The reference answered for the first time.', '基準時刻源から最初の応答がありました。'],
  acquired: ['Enough samples of the reference agree.', '基準時刻源の測定値が十分にそろいました。'],
  reacquiring: [
    'The clock measures its reference anew, and serves no time yet.',
    '基準時刻源の測定をやり直します。時刻はまだ提供しません。',
  ],
  recovered: ['The uncertainty is within its limit again.', '不確かさが限度内に戻りました。'],
  noSamples: [
    'No usable sample of the reference has arrived for too long.',
    '基準時刻源から有効な測定値が長時間得られていません。',
  ],
  boundAboveSyncLimit: [
    'The uncertainty is too large for a synchronised clock.',
    '不確かさが同期状態の限度を超えました。',
  ],
  boundAboveHoldLimit: [
    'The uncertainty is too large to serve time.',
    '不確かさが時刻を提供できる限度を超えました。',
  ],
  emptyIntersection: [
    'The reference contradicts the time that this clock had.',
    '基準時刻源の時刻が、この時計の時刻と矛盾しました。',
  ],
  innovation: [
    'Two samples in a row were far from the expected time.',
    '測定値が 2 回続けて予測から大きく外れました。',
  ],
  suspended: ['The host was asleep.', 'ホストがスリープしていました。'],
  machineDisrupted: [
    'The virtual machine was paused or moved, or its clock source changed.',
    '仮想マシンの一時停止や移動、またはクロックソースの変更がありました。',
  ],
  outvoted: [
    'A majority of the nodes contradicts this clock.',
    '過半数のノードの時刻が、この時計と矛盾しています。',
  ],
  disputed: [
    'Another node contradicts this clock, and no majority decides.',
    'ほかのノードと時刻が矛盾し、どちらが正しいかを多数決で判断できません。',
  ],
  oscillatorDoubted: [
    'The oscillator of this host may have jumped.',
    'このホストの発振器がずれた可能性があります。',
  ],
  excessRate: [
    'The oscillator runs impossibly fast or slow.',
    '発振器の周波数のずれが、ありえない大きさです。',
  ],
  leapLearnt: ['A past leap second became known.', '過去のうるう秒が判明しました。'],
  referenceJumped: [
    'The reference has jumped. The clock keeps its time, with a bound that covers both times.',
    '基準時刻源の時刻が飛びました。時計は元の時刻を保ち、両方の時刻を含む誤差範囲を示します。',
  ],
  addressOutvoted: [
    'The bound was rebuilt without a wrong address of the reference.',
    '基準時刻源の誤ったアドレスを除いて、誤差範囲を求め直しました。',
  ],
  repeatedDisruption: [
    'The clock was disrupted repeatedly within an hour.',
    '1 時間以内に時計の乱れが繰り返されました。',
  ],
  referenceAnomaly: ['The reference itself seems to be wrong.', '基準時刻源そのものに異常があるようです。'],
  released: ['An administrator released the clock.', '管理者が時計の停止を解除しました。'],
} as const satisfies Sentences;

export const anomalies = {
  suspectSample: ['A sample was far from the expected time.', '測定値が予測から大きく外れました。'],
  routeChanged: [
    'The route to the reference seems to have changed.',
    '基準時刻源への経路が変わったようです。',
  ],
  addressOutvoted: [
    'Most addresses of the reference contradict one address, which is no longer used.',
    '基準時刻源のアドレスの一つが過半数のアドレスと矛盾したため、使用をやめました。',
  ],
  addressReadmitted: [
    'An excluded address of the reference is right again.',
    '除外していた基準時刻源のアドレスが、正しい時刻に戻りました。',
  ],
  leapContradiction: [
    'The announcements of a leap second contradict each other.',
    'うるう秒の予告が互いに矛盾しています。',
  ],
  leapTableExpired: ['The leap-second list has expired.', 'うるう秒表の有効期限が切れています。'],
  leapTableExpiring: ['The leap-second list expires soon.', 'うるう秒表の有効期限が近づいています。'],
  leapTableNotApproved: [
    'The leap-second list is not the approved one.',
    'うるう秒表が、承認されたものと異なります。',
  ],
  smearSuspected: [
    'A source seems to smear a leap second.',
    '時刻源がうるう秒をスミアしている疑いがあります。',
  ],
  referenceSuspected: ['A monitor contradicts the reference.', '監視用時刻源が基準時刻源と矛盾しています。'],
  referenceConfirmed: [
    'The monitors confirm a fault of the reference.',
    '監視用時刻源により、基準時刻源の異常が確認されました。',
  ],
  referenceJumped: [
    'The reference has jumped, and the clock does not follow.',
    '基準時刻源の時刻が飛びました。時計は追従しません。',
  ],
  jumpResolved: [
    'The wait after the jump of the reference has ended.',
    '時刻の飛びによる待機が終わりました。',
  ],
  referenceCleared: [
    'The monitors agree with the reference again.',
    '監視用時刻源と基準時刻源が再び一致しました。',
  ],
  highWaterAhead: ['A later time was served before.', '以前に、現在より先の時刻を提供しています。'],
  wallClockStepped: ['The clock of the host was stepped.', 'ホストの時計が変更されました。'],
  workerStalled: ['The thread of the clock stalled.', '時計のスレッドが一時的に応答しなくなりました。'],
  workerStopped: ['The thread of the clock stopped.', '時計のスレッドが停止しました。'],
  processPaused: ['The process was paused.', 'プロセスが一時停止していました。'],
  budgetExhausted: [
    'The source allows no more queries for now.',
    '時刻源への問い合わせ回数が上限に達しました。',
  ],
  tooFewAddresses: ['The reference has too few addresses.', '基準時刻源のアドレスが不足しています。'],
  memoryRejected: [
    'The saved state of the clock could not be used.',
    '保存された時計の状態を使用できませんでした。',
  ],
  persistFailed: ['The state of the clock cannot be saved.', '時計の状態を保存できません。'],
  persistRecovered: [
    'The state of the clock is saved again.',
    '時計の状態を再び保存できるようになりました。',
  ],
  sourceRoleChanged: ['The role of a source changed.', '時刻源の役割が変わりました。'],
  sourceRefused: ['The responses of a source cannot be used.', '時刻源の応答を使用できません。'],
  sourceUsable: ['The source can be used again.', '時刻源を再び使用できるようになりました。'],
  sourceUnresolved: ['The name of a source cannot be resolved.', '時刻源の名前を解決できません。'],
  keysNotEstablished: ['The NTS key exchange with a source failed.', '時刻源との NTS 鍵交換に失敗しました。'],
  kissOfDeath: ['A source refused a query.', '時刻源が問い合わせを拒否しました。'],
  allowListException: [
    'A source uses an algorithm outside the allow-list.',
    '時刻源が、許可リストにないアルゴリズムを使用しています。',
  ],
  released: ['An administrator released the clock.', '管理者が時計の停止を解除しました。'],
  peerSocketFailed: [
    'The socket for comparing clocks failed.',
    '時計の比較に使うソケットでエラーが発生しました。',
  ],
  standardCarries: [
    'The reference is silent, and the frequency standard carries the clock.',
    '基準時刻源が応答しないため、周波数標準器で時計を維持しています。',
  ],
  standardDropped: [
    'The frequency standard stepped or left its declared rate, stratum or reference id, and must be measured again.',
    '周波数標準器の時刻が跳んだか、周波数偏差、stratum、参照 ID のいずれかが申告と異なるため、測定をやり直します。',
  ],
  standardDisproved: [
    'Other clocks contradict the time that the frequency standard carried.',
    '周波数標準器で維持していた時刻が、ほかの時計と矛盾しました。',
  ],
  peerSilent: ['The clock of another node does not answer.', 'ほかのノードの時計が応答しません。'],
  peerBack: ['The clock of another node answers again.', 'ほかのノードの時計が再び応答しました。'],
  peerDisagrees: ['The clock of another node disagrees.', 'ほかのノードの時計と一致しません。'],
  peerAgrees: ['The clock of another node agrees again.', 'ほかのノードの時計と再び一致しました。'],
  hostClockWrong: ['The clock of the host is wrong.', 'ホストの時計がずれています。'],
  hostSlewUnbounded: [
    'The clock of the host may be slewed too fast.',
    'ホストの時計の調整速度に、十分な上限がありません。',
  ],
  hostLeapSmeared: ['The host smears leap seconds.', 'ホストがうるう秒をスミアする設定になっています。'],
  hostClockUndisciplined: [
    'Nothing keeps the clock of the host on time.',
    'ホストの時計を合わせる仕組みが動いていません。',
  ],
  hostClockUnsynchronised: ['The clock of the host is not synchronised.', 'ホストの時計が同期していません。'],
  hostClockInOrder: ['The clock of the host is in order.', 'ホストの時計は正常です。'],
} as const satisfies Sentences;

/** The anomalies that one node observes in another, with both names. */
export const peerAnomalies = (node: string, peer: string): Sentences => ({
  peerSilent: [
    `${node} gets no answer from the clock of ${peer}.`,
    `${node} からの問い合わせに、${peer} の時計が応答しません。`,
  ],
  peerBack: [
    `${node} gets answers from the clock of ${peer} again.`,
    `${node} からの問い合わせに、${peer} の時計が再び応答しました。`,
  ],
  peerDisagrees: [
    `${node} finds that the clock of ${peer} contradicts its own.`,
    `${node} が、${peer} の時計との食い違いを検出しました。`,
  ],
  peerAgrees: [
    `${node} finds that the clock of ${peer} agrees again.`,
    `${node} が、${peer} の時計と再び一致したことを確認しました。`,
  ],
});

/** A code that only a later program knows is shown as it is. */
export const eventText = (sentences: Sentences, code: string, language: Language): string =>
  translate(
    Object.fromEntries(
      Object.entries(sentences).map(([key, [en, ja]]) => [key, language === 'ja' ? ja : en]),
    ),
    code,
  );

/** Shortens a node's English detail text by removing raw counter readings, which remain in the record's fields. */
export const detailText = (detail: string): string =>
  detail
    .replace(/: by it, TAI − mono is in \[[^\]]*\] ns, but it must be in \[[^\]]*\] ns/g, '')
    .replace(/ \(TAI − own oscillator: [^)]*\)/g, '')
    .replace(/-?\b\d{4,20} ns\b/g, (ns) => length(Number(ns.slice(0, -3))));

/** How far the clock was from its reference or peer, if the detail of a disruption says so. Unit: ns. */
export function jumpIn(detail: string): number | null {
  const [, ns] = /(?:at least|lies|moved by) -?(\d+) ns/.exec(detail) ?? [];
  return ns === undefined ? null : Number(ns);
}
