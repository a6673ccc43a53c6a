/**
 * Puts the names of TSAs into the messages of `taactl doctor`. Nodes speak of a TSA by its TLS identity or its device id, but people know its
 * name, and paste that name into a command. This changes only how a message reads, and never the diagnosis.
 */

import type { Language } from '#base/language.js';
import { catalogue } from '#reporting/diagnosis/catalogue.js';
import type { Device } from '../../cluster-client/device-summary.js';
import { commandFor } from '../../cluster-client/device-troubles.js';
import type { Status } from '../../cluster-client/messages.js';
import { found, isOneOf, NO_DETAIL, restatingTitle, type DoctorFinding } from './finding.js';
import type { Cause } from './folding.js';
import { shutDownsIn } from './reported.js';

const IDENTITY = /taa:\/\/[^/\s]+\/client\/([\w.-]*[\w-])/g;

/** The most TSAs, incidents or doubts that one message names. */
export const MOST_NAMED = 5;

export function someNames(names: readonly string[], language: Language = 'en'): string {
  const first = names.slice(0, MOST_NAMED);
  const more = names.length - first.length;
  if (language === 'ja') return first.join('、') + (more > 0 ? ` ほか ${more} 台` : '');
  return first.join(', ') + (more > 0 ? ` and ${more} more` : '');
}

const namesIn = ({ message }: DoctorFinding): readonly string[] =>
  [...message.matchAll(IDENTITY)].map(([, name = '']) => name);

const isShutDown = (finding: DoctorFinding): boolean =>
  isOneOf(finding, 'TSA_SHUT_DOWN') && finding.state === 'note';

function named(cause: Cause, names: readonly string[]): Cause {
  const [first] = names;
  if (first === undefined) return cause;
  const worded = (text: string): string => commandFor(text.replace(IDENTITY, '$1'), first);
  const { message, detail, remedy } = cause;
  return {
    ...cause,
    names,
    message: worded(message),
    detail: { ...detail, en: worded(detail.en), ja: worded(detail.ja) },
    remedy: { en: worded(remedy.en), ja: worded(remedy.ja) },
  };
}

/** Every node notes every TSA that was shut down. Those notes become one. */
export function withTsaNames(
  causes: readonly Cause[],
  devices: readonly Device[],
  views: readonly Status[],
): readonly Cause[] {
  const shutDown = [...new Set(views.flatMap((view) => shutDownsIn(view).tsas))].sort();
  const others = causes
    .filter((cause) => shutDown.length === 0 || !isShutDown(cause))
    .map((cause) =>
      named(cause, [
        ...namesIn(cause),
        ...devices.flatMap(({ id, name }) => (id !== '' && cause.message.includes(id) ? name : [])),
      ]),
    );
  if (shutDown.length === 0) return others;
  const detail = `TSA_SHUT_DOWN: ${someNames(shutDown)} ${shutDown.length === 1 ? 'was shut down by its owner' : 'were shut down by their owners'}`;
  return [
    ...others,
    named(
      {
        ...found(catalogue.TSA_SHUT_DOWN, null, restatingTitle(detail)),
        detail: NO_DETAIL,
        consequences: [],
      },
      shutDown.slice(0, MOST_NAMED),
    ),
  ];
}
