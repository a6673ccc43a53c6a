/** Words a mail about alarms: for each kind the catalogue's title and remedy in both languages, and then the node's messages. */

import type { Bilingual } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { wordingOf } from '../catalogue.js';
import { declarationOfAlarm, type AlarmId } from './alarms.js';
import type { AlarmMail } from './schedule.js';

/** A mail stays readable when a thousand devices have the same fault. */
const MAX_LINES_PER_KIND = 20;

const ALARM: Bilingual = { en: 'Alarm', ja: '警報' };
const ENDED: Bilingual = { en: 'Ended', ja: '解消' };
const ALL_CLEAR: Bilingual = { en: 'All clear', ja: '警報解除' };

export interface Sender {
  readonly cluster: string;
  readonly node: string;
}

export function wordAlarmMail(
  { standing, ended }: AlarmMail,
  { cluster, node }: Sender,
): { readonly subject: string; readonly text: string } {
  const standingKinds = [...Map.groupBy(standing, ({ name }) => name)];
  const endedKinds = [...Map.groupBy(ended, ({ name }) => name)];
  const paragraphs = [
    ...standingKinds.map(([name, alarms]) => [
      ...describeKind(name, ALARM, true),
      ...indented(alarms.flatMap(({ messages }) => messages)),
    ]),
    ...endedKinds.map(([name, alarms]) => [
      ...describeKind(name, ENDED, false),
      ...indented(alarms.map(({ about }) => about).filter((about) => about !== '')),
    ]),
    [
      `ノード ${node} からの通知です。クラスタ全体の現在の状態は taactl doctor で確認できます。`,
      `Node ${node} sent this message. taactl doctor shows the present state of the whole cluster.`,
    ],
  ];
  const subject =
    standing.length > 0
      ? subjectOf(ALARM, standing, standingKinds.length)
      : subjectOf(ALL_CLEAR, ended, endedKinds.length);
  return {
    subject: safeText(`[${cluster}] ${subject} (${node})`),
    text: `${paragraphs.map((lines) => lines.map(safeText).join('\n')).join('\n\n')}\n`,
  };
}

function subjectOf(label: Bilingual, alarms: readonly AlarmId[], kinds: number): string {
  const { title } = wordingOf(declarationOfAlarm({ name: alarms[0]?.name ?? '' }));
  const more = kinds > 1 ? ` (+${kinds - 1})` : '';
  return `${label.ja}：${title.ja} / ${label.en}: ${title.en}${more}`;
}

function describeKind(name: string, label: Bilingual, hasRemedy: boolean): readonly string[] {
  const declaration = declarationOfAlarm({ name });
  const { title, remedy } = wordingOf(declaration);
  const remedyIn = (text: string): readonly string[] => (hasRemedy ? [text.replaceAll('`', '')] : []);
  return [
    `【${label.ja}】${title.ja}（${declaration.code}）`,
    ...remedyIn(remedy.ja),
    `[${label.en}] ${title.en} (${declaration.code})`,
    ...remedyIn(remedy.en),
  ];
}

function indented(lines: readonly string[]): readonly string[] {
  const more = lines.length - MAX_LINES_PER_KIND;
  const shown =
    more > 0 ? [...lines.slice(0, MAX_LINES_PER_KIND), `ほか ${more} 件 / and ${more} more`] : lines;
  return shown.map((line) => `    ${line}`);
}
