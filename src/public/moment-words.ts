/** What evidence says about a moment, in sentences for a judge: "vouched for", never "was right". */

import { hexOf } from '../base/bytes.js';
import { sha256 } from '../base/crypto.js';
import { DerError, DerReader, Tag } from '../base/der.js';
import { taiNs } from '../time/types.js';
import type { VerifiedBundle } from '../verify/certificate-bundle.js';
import { countsRestrictions, leaseEndOf, widestLimit } from '../verify/moment-facts.js';
import type { JudgedMoment, SignerAnswer } from '../verify/moment.js';
import { STOPS_SETTLE_AFTER, type Restriction } from '../verify/restriction.js';
import { instant, isolated, joined, length, said, type Line, type Said } from './answer.js';

type Judgement = Pick<Line, 'tone' | 'text' | 'exact'>;

const yes = (...parts: readonly (Said | null)[]): Judgement => ({ tone: 'good', text: joined(...parts) });
const no = (en: string, ja: string): Judgement => ({ tone: 'bad', text: said(`No. ${en}`, `いいえ。${ja}`) });
const open = (en: string, ja: string): Judgement => ({
  tone: 'doubt',
  text: said(`Not shown. ${en}`, `確認できません。${ja}`),
});

/** One audit says nothing of what came after it. */
const unlessSince = said(
  'This holds unless an audit failed or the TSA was stopped since: add the next audit to show that.',
  'ただし、その後に監査の不合格や停止がなかった場合に限ります。確かめるには、次の監査を追加してください。',
);

const numberOf = (audit: VerifiedBundle | null): string => String(audit?.statement.sequence ?? '?');

function endOf(audit: VerifiedBundle | null): Said {
  if (audit === null) return said('?', '?');
  const { best, taiMinusUtc } = leaseEndOf(audit);
  return instant(best, taiMinusUtc);
}

const notJudged: Line = {
  label: said('Not checked here', '確認の対象外'),
  text: said(
    'Which document the token is for, and whether the certificate of the TSA was revoked. A verifier of time-stamps does that.',
    'トークンがどの文書に対するものか、TSA の証明書が失効していないかは確認しません。タイムスタンプの検証ツールをお使いください。',
  ),
};

export function momentLines(judged: JudgedMoment): readonly Line[] {
  const { moment, signer, before, after } = judged;
  // With the leap seconds of the audits, which may know of newer ones than this page.
  const leaps = (before ?? after)?.statement.measuredAt.taiMinusUtc;
  const [from, to] = [instant(moment.earliest, leaps), instant(moment.latest, leaps)];
  return [
    {
      label: said('Moment', '時点'),
      text: from.en === to.en ? to : said(`Between ${from.en} and ${to.en}`, `${from.ja}から ${to.ja}の間`),
    },
    { label: said('Was the clock vouched for?', '時計は保証されていたか'), ...clockOf(judged) },
    { label: said('Was it permitted to issue?', '発行は許可されていたか'), ...issuingOf(judged) },
    ...(signer === null
      ? []
      : [
          { label: said('Did this TSA sign the token?', 'この TSA のトークンか'), ...signerOf(signer) },
          notJudged,
        ]),
  ];
}

function clockOf({ clock, before, after, failure }: JudgedMoment): Judgement {
  const [first, next] = [numberOf(before), numberOf(after)];
  if (clock.vouched) {
    const limit = length(widestLimit(before, clock.by === 'bracket' ? after : null));
    const within = said(`Yes, within ${limit}.`, `はい。±${limit} の範囲で保証されていました。`);
    if (clock.by === 'lease')
      return yes(
        within,
        said(`The moment lies in the lease of audit ${first}.`, `監査 ${first} のリース期間内です。`),
        after === null ? unlessSince : null,
      );
    return yes(
      within,
      said(
        `Audit ${first} was passed before the moment and audit ${next} after it, and none failed in between.`,
        `その前の監査 ${first} と後の監査 ${next} に合格し、間に不合格はありません。`,
      ),
      clock.sameSession
        ? null
        : said(
            'The program of the TSA began anew in between, perhaps with another clock.',
            'ただし、その間に TSA のプログラムが再起動しており、別の時計を使った可能性があります。',
          ),
    );
  }
  switch (clock.because) {
    case 'NO_AUDIT_BEFORE':
      return open(
        'All audits given are later: add the one before it.',
        '指定された監査は、すべてその時点より後です。直前の監査を追加してください。',
      );
    case 'NO_AUDIT_AFTER':
      return open(
        `Audit ${first} vouches until ${endOf(before).en}: add the next one.`,
        `監査 ${first} が保証するのは ${endOf(before).ja}までです。次の監査を追加してください。`,
      );
    case 'AUDIT_FAILED': {
      const at = failure?.time == null ? null : instant(taiNs(failure.time));
      return no(
        `Audit ${failure?.sequence ?? '?'} failed${at === null ? '' : ` at ${at.en}`}.`,
        `監査 ${failure?.sequence ?? '?'} が${at === null ? '' : ` ${at.ja}に`}不合格になりました。`,
      );
    }
    case 'RESTRICTED_BETWEEN':
      return open(
        `Between audits ${first} and ${next} the TSA was stopped or released, or a key of it was refused.`,
        `監査 ${first} と ${next} の間に、TSA の停止か解除、または鍵の停止がありました。`,
      );
    case 'UNITS_CHANGED':
      return open(
        `Between audits ${first} and ${next} other time-stamping units were registered.`,
        `監査 ${first} と ${next} の間に、別のタイムスタンプユニットが登録されました。`,
      );
    case 'AUDITS_TOO_OLD':
      return open(
        `Audits ${first} and ${next} are from before state machine version 6, and vouch for their leases only.`,
        `監査 ${first} と ${next} は状態機械の版 6 より前のもので、リース期間だけを保証します。`,
      );
  }
}

function issuingOf(judged: JudgedMoment): Judgement {
  const { issuing, before, after, inForce, failure } = judged;
  const [holder, end] = [numberOf(inForce), endOf(inForce)];
  if (issuing.permitted) {
    const until = said(
      `Yes, by audit ${holder}, until ${end.en}.`,
      `はい。監査 ${holder} により、${end.ja}まで許可されていました。`,
    );
    return issuing.settled ? yes(until) : { ...yes(until, provisionOf(judged)), tone: 'doubt' };
  }
  switch (issuing.because) {
    case 'NO_AUDIT_BEFORE':
      return open('No audit before the moment is given.', 'その時点より前の監査が指定されていません。');
    case 'NOT_YET_CERTIFIED':
      return open(
        `Audit ${numberOf(before)} was certified only later, and permits nothing before that: add the one before it.`,
        `監査 ${numberOf(before)} の証明書はその時点より後に発行されたもので、それ以前の発行は許可しません。その前の監査を追加してください。`,
      );
    case 'LEASE_ENDED':
      return no(
        `The lease of audit ${holder} had ended at ${end.en}.`,
        `監査 ${holder} のリースは ${end.ja}に終了していました。`,
      );
    case 'AUDIT_FAILED':
      return no(
        `Audit ${failure?.sequence ?? '?'} had failed, or failed before the next one was passed.`,
        `監査 ${failure?.sequence ?? '?'} が、その時点まで、または次の合格までに不合格になりました。`,
      );
    case 'RESTRICTED':
      return issuing.restriction === null
        ? no('The TSA was stopped.', 'TSA は停止されていました。')
        : restrictionOf(issuing.restriction);
    case 'RESTRICTED_BETWEEN':
      return open(
        `Before audit ${numberOf(after)} the TSA was stopped or released, or a key of it was refused. A bracket from the TAA shows when.`,
        `監査 ${numberOf(after)} の前に、TSA の停止か解除、または鍵の停止がありました。その時刻は、TAA が作成するブラケットで確認できます。`,
      );
  }
}

/** What could still contradict the permission. */
function provisionOf({ moment, after, inForce }: JudgedMoment): Said {
  if (after === null) return unlessSince;
  if (inForce === null || !countsRestrictions(inForce))
    return said(
      'This is provisional: audits from before state machine version 6 do not show whether a stop was recorded late. Ask for the audit log.',
      'ただし暫定です。状態機械の版 6 より前の監査では、後から記録された停止の有無がわかりません。監査ログを請求してください。',
    );
  const until = instant(taiNs(moment.latest + STOPS_SETTLE_AFTER));
  return said(
    `This is provisional until an audit after ${until.en} shows that no stop was recorded late.`,
    `ただし暫定です。後から記録された停止がないことは、${until.ja}より後の監査で確定します。`,
  );
}

const restrictionWords: Readonly<Record<Restriction['kind'], Said>> = {
  stopped: said('A stop order stood', '停止指示が出ていました'),
  released: said(
    'A stop had been lifted, and no audit was passed',
    '停止は解除されていましたが、監査に合格していませんでした',
  ),
  keySuspended: said('Its key was suspended', '鍵が停止されていました'),
  keyCompromised: said('Its key was reported as compromised', '鍵の危殆化が報告されていました'),
};

function restrictionOf({ kind, from, reason, leaf }: Restriction): Judgement {
  const [what, since] = [restrictionWords[kind], instant(taiNs(from))];
  const why = reason === '' ? '' : `: ${isolated(reason)}`;
  return no(
    `${what.en} since ${since.en} (record ${leaf}${why}).`,
    `${since.ja}以降、${what.ja}（記録 ${leaf}${why}）。`,
  );
}

function signerOf(answer: SignerAnswer): Judgement {
  if (answer.registered) {
    const name = isolated(namesIn(answer.unit.subject));
    const text = said(
      `Yes: ${name}, a registered time-stamping unit of this device. If the unit serves several devices, the token does not tell whose clock it used. SHA-256 of its certificate:`,
      `はい。この機器に登録されたタイムスタンプユニット ${name} が署名しています。ユニットが複数の機器で使われる場合、どの時計を使ったかはトークンからはわかりません。証明書の SHA-256:`,
    );
    return { ...yes(text), exact: hexOf(sha256(answer.unit.der)) };
  }
  switch (answer.because) {
    case 'NO_AUDIT_BEFORE':
      return open(
        'No audit before the token is given, which would name the time-stamping units.',
        'タイムスタンプユニットを示す、トークンより前の監査が指定されていません。',
      );
    case 'NO_UNITS':
      return open(
        'No time-stamping unit was registered for this device, so nothing ties the token to it.',
        'この機器にはタイムスタンプユニットが登録されておらず、トークンと結び付けられません。',
      );
    case 'UNITS_NOT_GIVEN':
      return open(
        'Receipts do not hold the certificates of the time-stamping units: ask the TAA for a bracket.',
        '受領証には、タイムスタンプユニットの証明書が含まれません。TAA にブラケットを請求してください。',
      );
    case 'ANOTHER_SIGNER':
      return no(
        'No registered time-stamping unit of this device signed it.',
        'この機器に登録されたどのタイムスタンプユニットの署名でもありません。',
      );
    case 'UNIT_NOT_VALID':
      return no(
        'The certificate of the time-stamping unit was not valid then.',
        'タイムスタンプユニットの証明書が、その時点で有効ではありませんでした。',
      );
  }
}

const BMP_STRING = 0x1e;

/** The values of a distinguished name. Certificates of other authorities may hold anything there. */
function namesIn(subject: Uint8Array): string {
  const values: string[] = [];
  try {
    for (const name = DerReader.whole(subject, Tag.sequence); !name.done;)
      for (const part = name.into(Tag.set); !part.done;) {
        const attribute = part.into(Tag.sequence);
        attribute.oid();
        const { tag, content } = attribute.any();
        values.push(new TextDecoder(tag === BMP_STRING ? 'utf-16be' : 'utf-8').decode(content));
      }
  } catch (error) {
    if (!(error instanceof DerError)) throw error;
    values.push('…');
  }
  return values.join(', ');
}
