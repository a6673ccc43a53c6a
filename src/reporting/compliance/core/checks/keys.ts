/** Compliance checks on the generation, storage, renewal and destruction of keys. */

import { hexOf } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { dayOf } from '../entry-history.js';
import {
  amber,
  dateOf,
  finding,
  green,
  red,
  sinceVersion6,
  YEAR,
  type CheckContext,
  type CriterionFinding,
} from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { openingCommands, REPORT_NOW, RESTART } from '../remedies.js';
import { WARNING_DAYS } from '#evidence/certificate-expiry.js';
import { dailyReportCheck, newestReports, withoutSafeguards } from './node-reports.js';
import { workSince } from './register.js';
import { DAY_S } from '#base/time/types.js';

const ENCRYPT = 'openssl pkcs8 -topk8 -v2 aes-256-cbc -v2prf hmacWithSHA256 -iter 600000';
const NEW_PASSPHRASE = "sudo -u taad sh -c 'umask 077; head -c 32 /dev/urandom | base64 > PASSPHRASE_FILE'";

/** The keys are replaced only after each has been encrypted, so that a failure leaves a node that can start. References are left out. */
const encryptionCommands = (passin: string): readonly string[] => [
  NEW_PASSPHRASE,
  `sudo -u taad sh -ec 'umask 077; cd /etc/taad/keys; for k in $(grep -L ^pkcs11: *.key); do ${ENCRYPT}${passin} -passout file:PASSPHRASE_FILE -in $k -out $k.new; done; for k in *.key.new; do mv $k \${k%.new}; done'`,
  'sudoedit /etc/taad/taad.yaml',
  RESTART,
];

export const keysEncrypted = dailyReportCheck(({ keys: all, safeguards }, context) => {
  const onToken = (safeguards?.keys ?? []).flatMap(({ name, place }): string[] =>
    place === 'token' ? [name] : [],
  );
  const keys = all.filter(({ name }) => !onToken.includes(name));
  const names = keys.map(({ name }) => name).join(', ');
  const en = `its keys (${names}) are files encrypted with AES-256 under a passphrase`;
  const ja = `鍵（${names}）は、パスフレーズを用いて AES-256 で暗号化したファイルに保管しています`;
  const clear = keys.flatMap(({ name, encrypted }) => (encrypted ? [] : [name])).join(', ');
  if (clear !== '')
    return red(
      `its keys (${clear}) lie in the clear; encrypt them, and name a PASSPHRASE_FILE on another volume as keys.passphraseFile in taad.yaml`,
      `鍵（${clear}）が暗号化されていません。暗号化し、別のボリュームに置いた PASSPHRASE_FILE を taad.yaml の keys.passphraseFile に設定してください`,
      { remedy: encryptionCommands('') },
    );
  if (safeguards?.passphrase === undefined)
    return withoutSafeguards(context, `${en}; where that lies`, `${ja}。パスフレーズの保管場所`);
  if (safeguards.passphrase.weak)
    return amber(
      `${en} that is easy to guess; name a new PASSPHRASE_FILE on another volume as keys.passphraseFile in taad.yaml`,
      `${ja}が、パスフレーズの強度が不足しています。別のボリュームに新しい PASSPHRASE_FILE を作り、taad.yaml の keys.passphraseFile に設定してください`,
      { remedy: encryptionCommands(' -passin file:OLD_PASSPHRASE_FILE') },
    );
  if (safeguards.passphrase.besideKeys)
    return amber(
      `${en} that lies beside them, so a copy of that volume opens them; move it to another volume, and set keys.passphraseFile in taad.yaml`,
      `${ja}が、パスフレーズが同じボリュームにあり、ボリュームの複製だけで鍵を復号できます。別のボリュームに移し、taad.yaml の keys.passphraseFile を変更してください`,
      {
        remedy: [
          'sudo install -o taad -g taad -m 0400 OLD_PASSPHRASE_FILE PASSPHRASE_FILE && sudo shred -u OLD_PASSPHRASE_FILE',
          'sudoedit /etc/taad/taad.yaml',
          RESTART,
        ],
      },
    );
  return green(
    `${en} that lies on another volume${onToken.length > 0 ? '' : '; no hardware security module'}`,
    `${ja}。パスフレーズは別のボリュームで管理しています${onToken.length > 0 ? '' : '（HSM は不使用）'}`,
    {},
  );
});

const RENEW_BEFORE = WARNING_DAYS * DAY_S;
/** The longest acceptable TLS key validity. The criteria give no number; an algorithm's evaluation is not trusted for longer. */
const LONGEST_TLS = 5 * YEAR;

const CA = '--authority CA_DIR --authority-passphrase-file CA_PASSPHRASE_FILE';

const shorterCertificate = (cluster: string, node: string): readonly string[] => [
  `openssl x509 -in TLS_CERTIFICATE -noout -pubkey > ${node}.pub`,
  `taactl ca issue ${CA} --cluster ${cluster} --role node --name ${node} --public-key ${node}.pub --out renewed`,
  `sudo install -o taad -g taad -m 0644 renewed/${node}.crt /etc/taad/tls.crt`,
  REPORT_NOW,
];

export const keysInTime = dailyReportCheck(({ keys }, { now, facts }, node) =>
  keys.flatMap(({ name, algorithm, from = 0, until }) => {
    if (until === undefined) return [];
    const isTooLong = name === 'tls' && until - from > LONGEST_TLS;
    const [en, ja] = isTooLong ? [', which is more than five years', '。5 年を超えています'] : ['', ''];
    return finding(
      until < now ? 'red' : isTooLong || until < now + RENEW_BEFORE ? 'amber' : 'green',
      `its ${name} key (${algorithm}) is certified from ${dateOf(from)} until ${dateOf(until)}${en}`,
      `${name} 鍵（${algorithm}）の有効期間は ${dateOf(from)}〜${dateOf(until)} です${ja}`,
      { remedy: isTooLong ? shorterCertificate(facts.cluster, node) : ['taactl expiry', REPORT_NOW] },
    );
  }),
);

// ---- ceremonies ----------------------------------------------------------------------------------------------------

type KeyEvent = Pick<PastRecord, 'leaf'> & { readonly time: PosixSeconds };

/** How many records of each type are searched for orders that introduce or retire a key. */
const ORDERS = 64;
/** How many days before its first use a key may be generated. */
const MADE_AHEAD = 90;

const newestOf = (events: readonly (KeyEvent | undefined)[]): KeyEvent | undefined =>
  events.flatMap((event) => event ?? []).sort((a, b) => b.leaf - a.leaf)[0];

const membershipOrder = ({ past }: CheckContext, orders: readonly string[]): PastRecord | undefined =>
  past
    .records({ type: 'membershipOrder' }, ORDERS)
    .find(({ fields }) => orders.includes(fields('membershipOrder').order));

/** Key replacements, each of which introduces one key and retires another. A TLS key change shows only in the daily reports. */
const replacements = (context: CheckContext): readonly (KeyEvent | undefined)[] => [
  context.past
    .records({ type: 'issuerRenewed' }, ORDERS)
    .find(({ fields }) => fields('issuerRenewed').has('replaces')),
  ...newestReports(context).map(({ report }) => {
    const changed = report.safeguards?.tlsKey.changed;
    return changed && { leaf: changed.after, time: changed.at };
  }),
];

/** Covers later keys only; the ceremony for the initial keys is a required register entry. */
export const newKeysWitnessed = sinceVersion6((context) => {
  const newest = newestOf([...replacements(context), membershipOrder(context, ['addNode', 'replaceNode'])]);
  if (newest === undefined) return [];
  const date = dateOf(newest.time);
  return [
    workSince(context, 'key-ceremony', newest.leaf, dayOf(newest.time) - MADE_AHEAD) ??
      red(
        `a node got a new key on ${date}, and no key ceremony was signed since`,
        `${date} にノードの鍵を更新しましたが、その後に署名された鍵生成の記録がありません`,
        {
          records: [newest],
          remedy: openingCommands({ kind: 'key-ceremony' }),
        },
      ),
  ];
});

/** No entry in the register can show the destruction of a key that was lost. */
const lostKeys = ({ past, now }: CheckContext): readonly CriterionFinding[] =>
  past
    .records({ type: 'keyLost' }, ORDERS)
    .filter(({ time }) => now - time <= YEAR)
    .map((record) => {
      const key = hexOf(record.fields('keyLost').key).slice(0, 16);
      const date = dateOf(record.time);
      return amber(
        `key ${key} was recorded as lost on ${date}, and nobody saw it destroyed`,
        `鍵 ${key} は ${date} に紛失として記録されており、廃棄を確認できていません`,
        { records: [record] },
      );
    });

/** A node destroys its own copy of an issuing key, but only people can attest that all other copies are gone. */
export const endedKeysDestroyed = sinceVersion6((context) => {
  const { past, now } = context;
  const last = newestOf([
    past.newest({ type: 'keyCompromised' }),
    past.newest({ type: 'rootDistrusted' }),
    ...replacements(context),
    membershipOrder(context, ['removeNode', 'replaceNode']),
    past.records({ type: 'person' }, ORDERS).find(({ fields }) => fields('person').act === 'rotated'),
  ]);
  // After a year the register forgets the entry that records the destruction.
  if (last === undefined || now - last.time > YEAR)
    return [
      green(
        'no key was replaced or compromised within a year, so no destruction was due, and none was checked',
        '過去 1 年間に交換した鍵や危殆化した鍵はなく、確認の対象となる廃棄はありません',
        { records: [{ leaf: 0 }] },
      ),
      ...lostKeys(context),
    ];
  const date = dateOf(last.time);
  return [
    workSince(context, 'key-destruction', last.leaf, dayOf(last.time) - 1) ??
      red(
        `a key ended on ${date}, and its destruction is not in the register`,
        `${date} に使用を終了した鍵の廃棄記録が、台帳に未登録です`,
        {
          records: [last],
          remedy: openingCommands({ kind: 'key-destruction' }),
        },
      ),
    ...lostKeys(context),
  ];
});
