/** Describes a log record in readable sentences, for the Log page and for `taactl audit tail`. */

import { stateText } from '../clock-state.js';
import { anomalies, detailText, eventText, peerAnomalies, transitionReasons } from '../clocks/events.js';
import { foundText } from '../devices.js';
import { length, signed, time } from '../format.js';
import { untrustedText, type Child } from '../html.js';
import { translate, type Language } from '../language.js';
import { badge, code, link, type Tone } from '../components.js';
import type { FilterOptions, LogRecord } from './api.js';
import { caseOf, leapChangeOf } from './case-sentences.js';
import { inJapanese } from './types.js';
import { messages } from './messages.js';
import { tsaSentences } from './tsa-sentences.js';

const verdictTones: Readonly<Record<string, Tone>> = { pass: 'good', fail: 'bad' };

/** Fields that hold the number of another record. */
const references = [
  'measurement',
  'about',
  'proposal',
  'report',
  'service',
  'order',
  'replaces',
  'because',
  'doubt',
  'recovery',
];

/** Fields that distinguish the cases within a record type. */
const particulars = ['kind', 'cause', 'change', 'name', 'month', 'failure', 'detail'];

const spaced = (sentences: readonly Child[], language: Language): Child =>
  sentences.filter((one) => one !== false).map((one, at) => [at > 0 && language === 'en' && ' ', one]);

/** What happened, to whom, by whom and why. */
export function describeRecord(
  record: LogRecord,
  { devices }: Pick<FilterOptions, 'devices'>,
  language: Language,
): Child {
  const say = messages[language];
  const { type, says, fields } = record;
  const { device: id, node = '', sequence = '', signer, identity } = fields;
  const named = (one: string): Child =>
    link(untrustedText(devices.find((each) => each.id === one)?.name ?? one), 'tsas', { device: one });
  const device = id === undefined ? null : named(id);
  const verdict = fields['judgement.verdict'];
  if (type === 'measurement' && verdict !== undefined) {
    const found = foundText({ low: Number(fields['judgement.low']), high: Number(fields['judgement.high']) });
    const outcome = badge(verdictTones[verdict] ?? 'warn', translate(say.verdicts, verdict));
    return say.measured(untrustedText(node), device, found, sequence, outcome);
  }
  if (type === 'certificate') return say.certified(untrustedText(node), device, sequence);
  if (type === 'confirmation') return say.confirmed(untrustedText(node), device, sequence);
  const { source = '', from = '', to = '', code: anomaly = '' } = fields;
  if (type === 'clockComparison') {
    // A clock that serves no time begins anew from its reference, and so agrees even with a false one.
    const isServing = fields['state'] === 'synchronised' || fields['state'] === 'holdover';
    return (isServing ? say.compared : say.comparedWithoutTime)(
      untrustedText(node),
      untrustedText(source),
      signed(Number(fields['offset'])),
      length(Number(fields['uncertainty'])),
    );
  }
  const inForceSince = record.inForceSince === undefined ? null : time(record.inForceSince);
  const earlierStop = fields['extends'];
  if (type === 'stopOrder' && earlierStop !== undefined && inForceSince !== null) {
    const stop = link(say.record(Number(earlierStop)), 'log', { leaf: earlierStop });
    return say.stopDatedBack(untrustedText(node), device, inForceSince, stop);
  }
  const detail =
    (fields['detail'] ?? '') !== '' && say.closer(untrustedText(detailText(fields['detail'] ?? '')));
  const ofPeers = peerAnomalies(node, source);
  if (type === 'clockAnomaly' && source !== '' && Object.hasOwn(ofPeers, anomaly))
    return spaced(
      [untrustedText(eventText(ofPeers, anomaly, language)), anomaly === 'peerDisagrees' && detail],
      language,
    );
  if (type === 'clockAnomaly')
    return spaced(
      [untrustedText(eventText(anomalies, anomaly, language)), say.observedBy(untrustedText(node)), detail],
      language,
    );
  if (type === 'clockTransition') {
    const state = (name: string): Child => untrustedText(stateText(name, language).toLowerCase());
    const why =
      fields['reason'] !== undefined &&
      untrustedText(eventText(transitionReasons, fields['reason'], language));
    return spaced([say.moved(untrustedText(node), state(from), state(to)), why, detail], language);
  }
  const isOfNode = /^(node|clock|leapCheck|backup|diverged|storageDamage)/.test(type);
  const ofCase = caseOf(record);
  const leapChange = leapChangeOf(record);
  const particular = particulars
    .filter((name) => name !== ofCase?.field && name !== leapChange?.field)
    .map((name) => fields[name] ?? '')
    .filter((value) => value !== '');
  const listed = Object.entries(fields)
    .filter(([path]) => /^devices\.\d+$/.test(path))
    .map(([, one = ''], at) => [at > 0 && ', ', named(one)]);
  const concerned = device ?? (listed.length > 0 ? listed : null);
  const tsaSentence =
    ofCase === null && language === 'en' && Object.hasOwn(tsaSentences, type)
      ? tsaSentences[type]
      : undefined;
  const general =
    ofCase?.says[language] ??
    tsaSentence?.(concerned ?? 'no TSA', untrustedText(node)) ??
    (language === 'ja' ? inJapanese[type]?.[1] : undefined) ??
    (says || say.unknown);
  const command = fields['command'] ?? fields['statement.command'];
  const reason = fields['reason'] ?? fields['statement.body.reason'] ?? '';
  return spaced(
    [
      general,
      inForceSince !== null && say.stoppedSince(inForceSince),
      leapChange !== null && leapChange.says[language],
      isOfNode && signer === undefined && say.atNode(untrustedText(node)),
      concerned !== null && tsaSentence === undefined && say.about(concerned),
      device === null && identity !== undefined && say.ofIdentity(untrustedText(identity)),
      signer !== undefined && say.signed(untrustedText(signer)),
      type.startsWith('doubt') &&
        fields['doubt'] !== undefined &&
        say.ofDoubt(link(fields['doubt'], 'log', { leaf: fields['doubt'] })),
      command !== undefined && say.ordered(code(command)),
      particular.length > 0 && say.closer(untrustedText(particular.join(', '))),
      reason !== '' && say.because(untrustedText(reason)),
    ],
    language,
  );
}

/** Describes who recorded the record and when, what it refers to, and how long it is kept. */
export function describeProvenance(
  { fields, time: at, isFrozen }: LogRecord,
  years: number | null,
  language: Language,
): Child {
  const say = messages[language];
  const { node = '' } = fields;
  const recorded = isFrozen === true ? say.recordedNotBefore : say.recorded;
  const others = references.map((name) => fields[name] ?? '').filter((leaf) => /^\d+$/.test(leaf));
  return spaced(
    [
      at !== null && node !== '' && recorded(untrustedText(node), time(at)),
      ...others.map((leaf) => say.refers(link(say.record(Number(leaf)), 'log', { leaf }))),
      years !== null && years > 0 && say.kept(years),
    ],
    language,
  );
}
