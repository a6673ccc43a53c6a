/** Turns the list into warnings in both languages. Entries with the same remedy share one warning, however many TSAs there are. */

import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { Language } from '#base/language.js';
import { daysLeft, WARNING_DAYS } from '#evidence/certificate-expiry.js';
import { urgencies, urgencyOf, type Expiry, type Urgency } from './expiry.js';

type Text = Readonly<Record<Language, string>>;

export interface ExpiryWarning {
  /** Stays the same while the warning lasts. */
  readonly topic: string;
  readonly urgency: Urgency;
  /** The one that ends first comes first. */
  readonly entries: readonly Expiry[];
  readonly problem: Text;
  readonly advice: Text;
  /** Command lines, with placeholders in capitals. */
  readonly commands: readonly string[];
}

const NEW_CLUSTER: Text = {
  en: 'nothing frees these places, so plan a second cluster',
  ja: 'この枠は解放できません。別のクラスタを計画してください',
};
const REVIEW_DOUBTS: Text = {
  en: 'confirm or withdraw those in taactl doubt list',
  ja: 'taactl doubt list の疑義を確定するか撤回してください',
};
const NEW_NAME: Text = { en: 'register it under a new name', ja: '新しい名前で登録し直してください' };

const cap = (en: string, ja: string, advice = NEW_CLUSTER) => ({ title: { en, ja }, advice });

const caps = {
  devices: cap('TSAs, including retired ones', 'TSA（廃止済みを含む）'),
  deviceKeys: cap('keys of one TSA', '1 台の TSA の鍵', NEW_NAME),
  publicDevices: cap('TSAs with public evidence', '証拠を公開している TSA の数', {
    en: 'plan a second cluster. Disabling the coverage of a retired TSA frees a place, but removes its public evidence; taactl coverage disable --dry-run names the partners that would lose theirs too',
    ja: '別のクラスタを計画してください。廃止した TSA の公開をやめると枠は空きますが、その TSA の公開済みの証拠は削除されます。ユニットを共有していて影響を受ける TSA は、taactl coverage disable --dry-run で確認できます',
  }),
  subscribers: cap('subscribers', '加入者'),
  personalData: cap('versions of subscribers’ details', '加入者情報の版', {
    en: 'if taactl subscriber list shows former subscribers, erase them with taactl subscriber erase',
    ja: 'taactl subscriber list に解約済みの加入者があれば、taactl subscriber erase で消去してください',
  }),
  staff: cap('staff, including former staff', '担当者（退任者を含む）'),
  subscriberPeople: cap('people of subscribers', '加入者側の担当者'),
  personKeys: cap('former keys of one person', '1 人の担当者の過去の鍵', {
    ...NEW_NAME,
    en: 'register the person under a new name',
  }),
  appointments: cap(
    'new keys of administrators since the members changed',
    'メンバー変更後に登録した管理者の鍵',
    {
      en: 'any change of the members resets the count, and adding a standby is enough',
      ja: 'メンバーを変更すると 0 に戻ります。スタンバイの追加で十分です',
    },
  ),
  retiredKeys: cap('stolen and replaced keys', '危殆化または交換した鍵'),
  doubts: cap('doubts', '疑義'),
  clockDoubts: cap('unreviewed doubts about one node', '1 台のノードの未確認の疑義', REVIEW_DOUBTS),
  deviceDoubts: cap('unreviewed doubts about one TSA', '1 台の TSA の未確認の疑義', REVIEW_DOUBTS),
  membershipChanges: cap('changes of the members', 'メンバーの変更'),
  openEntries: cap('open entries of the register', '台帳の未完了の項目', {
    en: 'if taactl register list shows entries that are done, close them with taactl register close',
    ja: 'taactl register list に済んだ項目があれば、taactl register close で完了にしてください',
  }),
  documents: cap('documents and monthly reports', '文書と月次レポート', {
    en: 'if taactl document list shows documents past their retention period, erase them with taactl document erase',
    ja: 'taactl document list に保存期間を過ぎたものがあれば、taactl document erase で消去してください',
  }),
};

export type CapName = keyof typeof caps;

/** A later program may list a cap that this one does not know. */
export const capNamed = (name: string) =>
  Object.hasOwn(caps, name) ? caps[name as CapName] : cap(name, name);

/** What ends on a date, by its remedy. */
const remedies = {
  renew: {
    advice: {
      en: 'renew all certificates in one visit to the root',
      ja: 'ルート認証局ですべての証明書をまとめて更新してください',
    },
    commands: ['taactl expiry export --out renewal-{today}.pem'],
  },
  byHand: {
    advice: {
      en: 'the log does not have it, so renew its file with taactl ca renew or at the CA that issued it',
      ja: 'ログに記録がないため、taactl ca renew または発行元の認証局でファイルを更新してください',
    },
    commands: [],
  },
  fetchPerson: {
    advice: {
      en: 'it has been renewed, and each of these people fetches it by connecting',
      ja: '更新済みです。本人がコマンドを 1 回実行すると取得されます',
    },
    commands: ['taactl status'],
  },
  fetch: {
    advice: {
      en: 'it has been renewed; a holder that does not fetch it within an hour is switched off or does not use the SDK, and needs its file from taactl ca renew',
      ja: '更新済みです。1 時間以内に取得されない場合は、停止中か、SDK を使っていません。taactl ca renew が出力したファイルを渡してください',
    },
    commands: [],
  },
  install: {
    advice: {
      en: 'it has been renewed, but its holder can no longer connect to fetch it; hand over its file from taactl ca renew, or suspend a holder that has retired',
      ja: '更新済みですが、接続できないため取得できません。taactl ca renew が出力したファイルを渡すか、使っていない場合は一時停止してください',
    },
    commands: [],
  },
  unknown: {
    advice: {
      en: 'let each of them connect once, or upload their certificates',
      ja: '本人が一度接続するか、証明書をアップロードしてください',
    },
    commands: ['taactl expiry upload CERTIFICATE_FILE'],
  },
  unit: {
    advice: {
      en: 'ask the subscriber for the next certificate of the unit, and remove a unit that is no longer used',
      ja: '加入者から次の証明書を受け取って登録し、使わなくなったユニットは削除してください',
    },
    commands: ['taactl client add-unit DEVICE UNIT_CERTIFICATE'],
  },
  root: {
    advice: {
      en: 'another root of the genesis lasts longer; check that every --ca file holds it',
      ja: 'ジェネシスには期限がより長いルートがあります。すべての --ca ファイルに含まれているか確認してください',
    },
    commands: [],
  },
  lastRoot: {
    advice: {
      en: 'no other root remains, and none can be added, so move the TSAs to a new cluster',
      ja: 'ほかにルートがなく、追加もできません。TSA を新しいクラスタに移してください',
    },
    commands: [],
  },
  tlsKey: {
    advice: {
      en: 'a renewal keeps the key, so replace it as docs/guides/certificates.md says',
      ja: '証明書を更新しても鍵は変わりません。docs/ja/certificates.md の手順で鍵を交換してください',
    },
    commands: [],
  },
  ntpKey: {
    advice: {
      en: 'agree on a time with the subscriber, because new keys end the old ones at once',
      ja: '新しい鍵を作ると古い鍵はすぐに使えなくなるため、加入者と日時を調整してください',
    },
    commands: ['taactl client ntp-keys DEVICE --renew'],
  },
  leapList: {
    advice: {
      en: 'without a newer list, certification pauses at the end of each month',
      ja: '新しいリストがないと、毎月末に時刻差証明書の発行が止まります',
    },
    commands: ['taactl clock leap approve --file LEAP_SECONDS_LIST --source SOURCE'],
  },
} satisfies Record<string, Pick<ExpiryWarning, 'advice' | 'commands'>>;

function remedyOf(
  { kind, source, hasSuccessor, until, renewedUntil }: Expiry,
  now: PosixSeconds,
): keyof typeof remedies {
  if (kind === 'unit' || kind === 'leapList' || kind === 'tlsKey' || kind === 'ntpKey') return kind;
  if (kind === 'root') return hasSuccessor ? 'root' : 'lastRoot';
  if (source !== 'log') return source === 'none' ? 'unknown' : 'byHand';
  if (daysLeft(renewedUntil, now) < WARNING_DAYS) return 'renew';
  if (until < now && kind !== 'node') return 'install';
  return kind === 'person' ? 'fetchPerson' : 'fetch';
}

const MAX_NAMED = 5;

export const dateOf = (time: PosixSeconds): string => posixLabel(Math.floor(time)).slice(0, 10);

function endText(entries: readonly [Expiry, ...Expiry[]], now: PosixSeconds): Text {
  const [{ kind, source, until }] = entries;
  const labels = entries.map((each) =>
    ['issuing', 'unit'].includes(each.kind) ? `${each.name} (${each.kind})` : each.name,
  );
  const more = labels.length - MAX_NAMED;
  const names = labels.slice(0, MAX_NAMED).join(', ');
  const [en, ja] =
    more > 0 ? [`${names} and ${more} more`, `${names} ほか ${more} 件`] : [names, `${names} `];
  if (source === 'none')
    return {
      en: `no certificate is on record for ${en}, so its end is unknown`,
      ja: `${ja}の証明書は記録がなく、期限が不明です`,
    };
  const date = dateOf(until);
  const [ends, endsJa] =
    until < now
      ? [`expired on ${date}`, `${date} に期限が切れました`]
      : [`expires on ${date}`, `${date} に期限が切れます`];
  if (kind === 'leapList') return { en: `the leap-second list ${ends}`, ja: `うるう秒表は ${endsJa}` };
  if (kind === 'tlsKey' || kind === 'ntpKey') {
    const protocol = kind === 'tlsKey' ? 'TLS' : 'NTP';
    return {
      en: `the ${protocol} keys of ${en} are due under the policy's keyLife, and the oldest ${ends}`,
      ja: `${ja}の ${protocol} 鍵は、ポリシーの keyLife による交換時期です。最も古い鍵は ${endsJa}`,
    };
  }
  return entries.length === 1
    ? { en: `the certificate of ${en} ${ends}`, ja: `${ja}の証明書は ${endsJa}` }
    : {
        en: `the certificates of ${en} are due, and the first ${ends}`,
        ja: `${ja}の証明書のうち、最も早いものは ${endsJa}`,
      };
}

function countTexts({
  kind,
  name,
  used,
  limit,
}: Expiry): Pick<ExpiryWarning, 'problem' | 'advice' | 'commands'> {
  if (kind === 'approvers')
    return {
      problem: {
        en: `orders need ${used} of the ${limit} people with the role ${name}, so ${used > limit ? 'none can be approved' : 'one more loss would be final'}`,
        ja: `指示には ${name} の ${limit} 人中 ${used} 人が必要なため、${used > limit ? '承認できません' : 'あと 1 人欠けると回復できません'}`,
      },
      advice: {
        en: 'without orders the service ends with the issuing certificates; appoint a spare',
        ja: '指示を出せないと、発行用証明書の期限でサービスが終わります。予備の担当者を登録してください',
      },
      commands: ['taactl person register CERTIFICATE_FILE'],
    };
  const { title, advice } = capNamed(name);
  return {
    problem: {
      en: `the cluster has ${used} of at most ${limit} ${title.en}`,
      ja: `${title.ja}が、上限 ${limit} 件のうち ${used} 件に達しました`,
    },
    advice,
    commands: [],
  };
}

/** Unknown certificates come first, because an export would leave them out and cost a second visit to the root. */
const rankOf = ({ topic, urgency }: ExpiryWarning): number =>
  topic === 'unknown' ? urgencies.length : urgencies.indexOf(urgency);

/** The most urgent first. */
export function warningsOf(list: readonly Expiry[], now: PosixSeconds): readonly ExpiryWarning[] {
  const groups = new Map<string, [Expiry, ...Expiry[]]>();
  for (const entry of list
    .filter((each) => urgencyOf(each, now) !== 'ok')
    .sort((a, b) => a.until - b.until)) {
    const topic = entry.until === 0 ? `${entry.kind}/${entry.name}` : remedyOf(entry, now);
    const group = groups.get(topic);
    if (group === undefined) groups.set(topic, [entry]);
    else group.push(entry);
  }
  return Array.from(groups, ([topic, entries]): ExpiryWarning => {
    const [first] = entries;
    const urgency =
      urgencies.findLast((level) => entries.some((each) => urgencyOf(each, now) === level)) ?? 'ok';
    const texts =
      first.until === 0
        ? countTexts(first)
        : { problem: endText(entries, now), ...remedies[remedyOf(first, now)] };
    // The file of last year's renewal may still be there.
    const commands = texts.commands.map((line) =>
      line
        .replace('{today}', dateOf(now))
        .replace('DEVICE', /^client\/([\w.-]+)$/.exec(first.name)?.[1] ?? 'DEVICE'),
    );
    return { topic, urgency, entries, ...texts, commands };
  }).sort((a, b) => rankOf(b) - rankOf(a));
}

/** What must hold before the command of a remedy is run, if that command changes something. */
const conditions: readonly (readonly [command: string, condition: string])[] = [
  ['expiry upload', 'If you have their certificates'],
  ['client add-unit', 'Once you have the next certificate'],
  ['client ntp-keys', 'When that time has come'],
  ['clock leap approve', 'Once you have a newer list'],
  ['person register', 'Once that person has a certificate'],
];

function lineOf({ problem, advice, commands }: ExpiryWarning, firstLook: string): string {
  const steps = commands.map((line) => {
    const [, condition] = conditions.find(([command]) => line.startsWith(`taactl ${command} `)) ?? [];
    return condition === undefined ? `: ${line}` : `. ${firstLook}${condition}, run ${line}`;
  });
  return `${problem.en}; ${advice.en}${steps.join('')}`;
}

/** For a terminal or a log, whose reader may paste the first command. */
export const warningLine = (warning: ExpiryWarning): string => lineOf(warning, 'See taactl expiry. ');

/** For `taactl expiry` itself. */
export const lineBelowList = (warning: ExpiryWarning): string => lineOf(warning, '');
