// Writes the tables of findings into their reference page. People write the rest of the page, and the head of each table.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { code, compiled, root, table } from './markdown.js';

const words = {
  en: {
    pathToGuides: '../guides/',
    comma: ', ',
    severities: { problem: '', notChecked: ' (not checked)', note: ' (note)' },
    alerts: (names) => ` Alert: ${names}.`,
    hours: (codes, count) => ` ${codes} ends after ${count} h.`,
    dismissal: (codes) => ` Then [dismiss](troubleshooting.md#when-a-finding-ends) ${codes}.`,
  },
  ja: {
    pathToGuides: '',
    comma: '、',
    severities: { problem: '', notChecked: '（未確認）', note: '（参考情報）' },
    alerts: (names) => `アラート：${names}。`,
    hours: (codes, count) => `${codes} は ${count} 時間後に消えます。`,
    dismissal: (codes) => `その後、${codes} を[解除](troubleshooting.md#検出事項が消えるとき)します。`,
  },
};

/** @param alike declarations with the same texts */
function rowOf(alike, language) {
  const say = words[language];
  const [{ severity, alerts = [], [language]: text }] = alike;
  const endings = alike.map(({ code: name, lifetime }) => {
    if (lifetime.kind === 'event') return say.hours(code(name), lifetime.durationMs / 3_600_000);
    return lifetime.endsByItself === false ? say.dismissal(code(name)) : '';
  });
  const meaning = (text + endings.join('')).replaceAll('](', `](${say.pathToGuides}`);
  return [
    alike.map((each) => code(each.code)).join(say.comma) + say.severities[severity],
    meaning + (alerts.length === 0 ? '' : say.alerts(alerts.map(code).join(say.comma))),
  ];
}

/** A table is replaced if the first cell of its head names an area, as in "| findings in `clocks` |". */
export const findingsPage = (language, name) => async () => {
  const { catalogue } = await compiled('reporting/diagnosis/catalogue.js');
  const page = readFileSync(join(root, 'docs', name), 'utf8');
  const tables = /^\| (findings in `(\w+)`|`(\w+)` の検出事項) \| (.+) \|\n(?:\|.*\n)*/gm;
  return page.replace(tables, (_table, first, area, areaInJapanese, second) => {
    const own = Object.values(catalogue).filter((declared) => declared.area === (area ?? areaInJapanese));
    const rows = [...new Set(own.map(({ en }) => en))].map((text) =>
      rowOf(
        own.filter(({ en }) => en === text),
        language,
      ),
    );
    return `${table([first, second], rows)}\n`;
  });
};
