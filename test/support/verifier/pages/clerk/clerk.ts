/**
 * A clerk who knows nothing of time-stamps. He reads the English words of the banner, and does exactly what
 * they say. He can look up what came with a document, and ask its sender, its TSA and the CAs that he trusts.
 * A sender sends the same again, so an edited document stays edited.
 */

import { equalBytes } from '#base/bytes.js';
import type { Action, Banner } from '#verifier/pages/banner/banner.js';
import type { Delivery, Item } from './deliveries.js';
import type { Desk, Taken } from './desk.js';

/** A line of the banner, or of its details, that begins with the names of files. */
interface Line {
  readonly text: string;
  readonly files: readonly string[];
  readonly action: Action | undefined;
}

export interface Deed {
  readonly line: Line;
  /** The deliveries of the files that the line names. */
  readonly deliveries: readonly Delivery[];
  readonly desk: Desk;
}

/** Where the clerk gets files. */
export interface Mailbox {
  readonly deliveries: readonly Delivery[];
  /** A delivery's file under the name that its sender or its CA gives it. */
  readonly take: (delivery: Delivery, item: Item) => Taken;
}

const ISOLATED = /\u2068(.*?)\u2069/g;
const NAMES_FIRST = /^((?:\u2068.*?\u2069(?:, )?)+)(?: and \d+ more)?: /;

function linesOf({ lead, action, details = [] }: Banner): readonly Line[] {
  return [{ ...lead, action }, ...details].flatMap(({ en, action: own }) =>
    en.split('\n').flatMap((text) => {
      const names = NAMES_FIRST.exec(text)?.[1];
      if (names === undefined) return [];
      return { text, files: [...names.matchAll(ISOLATED)].map(([, name = '']) => name), action: own };
    }),
  );
}

/** What the clerk can do about one line. */
class Hands {
  readonly #desk: Desk;
  readonly #line: Line;
  readonly #mailbox: Mailbox;
  readonly #named: readonly Taken[];

  constructor(desk: Desk, line: Line, mailbox: Mailbox) {
    this.#desk = desk;
    this.#line = line;
    this.#mailbox = mailbox;
    this.#named = line.files.flatMap((name) => desk.taken.get(name) ?? []);
  }

  get deliveries(): readonly Delivery[] {
    return [...new Set(this.#named.map(({ delivery }) => delivery))];
  }

  /** Whether each named file has really come with its document. */
  get areNamedAsSent(): boolean {
    return this.#named.every(({ item, bytes }) => equalBytes(item.bytes, bytes));
  }

  /** Whether the complete version of each named file is on the page. */
  get areNamedReplaced(): boolean {
    const all = [...this.#desk.taken.values()];
    return this.#named.every((one) => all.some((other) => equalBytes(other.bytes, one.item.bytes)));
  }

  nothing(): Desk {
    return this.#desk;
  }

  pressRemove(): Desk {
    const { action, text } = this.#line;
    if (action?.is !== 'remove') throw new Error(`there is no button "Remove" for: ${text}`);
    return this.#desk.remove(action.files);
  }

  /** Gets these files of each named document's delivery, as far as they exist. */
  async add(isWanted: (item: Item) => boolean, desk = this.#desk): Promise<Desk> {
    for (const delivery of this.deliveries)
      desk = await desk.give(
        delivery.items.filter(isWanted).map((item) => this.#mailbox.take(delivery, item)),
      );
    return desk;
  }

  /** Gets the named files themselves once more. */
  addAgain(desk = this.#desk): Promise<Desk> {
    return this.add((item) => this.#named.some((taken) => taken.item === item), desk);
  }

  /** Gives one delivery at a time: the document and its stamps as the sender has them, and the rest as it was. */
  async startAgain(): Promise<Desk> {
    const { deliveries, take } = this.#mailbox;
    const kept = [...this.#desk.taken.values()].filter(({ item }) => !isStamped(item));
    let desk = this.#desk.startAgain();
    for (const delivery of deliveries) {
      const stamped = delivery.items.filter(isStamped).map((item) => take(delivery, item));
      desk = await desk.give([...stamped, ...kept.filter((taken) => taken.delivery === delivery)]);
    }
    return desk;
  }

  async addStampFilesOrStartAgain(): Promise<Desk> {
    const desk = await this.add(isPart('token'));
    return desk.contents === this.#desk.contents ? this.startAgain() : desk;
  }
}

const isPart =
  (...parts: readonly Item['part'][]) =>
  ({ part }: Item): boolean =>
    parts.includes(part);
const isStamped = isPart('document', 'token');

/** The first entry whose words stand in a line says what the clerk does. `name` is that of a CA in those words. */
const deeds: readonly (readonly [RegExp, (hands: Hands, name: string) => Desk | Promise<Desk>])[] = [
  [
    /add its stamp file .* If you have done so, .* press “Start again”/,
    (hands) => hands.addStampFilesOrStartAgain(),
  ],
  [/Add (?:its|the) stamp file/, (hands) => hands.add(isPart('token'))],
  [
    /If you added it by mistake, press “Remove”, and add the stamp file that came/,
    (hands) => (hands.areNamedAsSent ? hands.startAgain() : hands.add(isPart('token'), hands.pressRemove())),
  ],
  [
    /Press “Remove”, and (?:add the complete file|get it again)/,
    (hands) => hands.addAgain(hands.pressRemove()),
  ],
  [
    /If you added it by mistake, press “Remove”/,
    (hands) => (hands.areNamedAsSent ? hands.nothing() : hands.pressRemove()),
  ],
  [
    /If you have added the complete file since, press “Remove”/,
    (hands) => (hands.areNamedReplaced ? hands.pressRemove() : hands.addAgain()),
  ],
  // He was given no document that is not on the page.
  [/Add (?:its|that) document with “Choose files”, or press “Remove”/, (hands) => hands.pressRemove()],
  [/[Gg]et it again/, (hands) => hands.addAgain()],
  [/Ask the sender for the original with its stamp/, (hands) => hands.startAgain()],
  [/for the proof file \(\.proof\); if no TAA audits/, (hands) => hands.add(isPart('proof', 'root'))],
  [
    /the CA “\u2068(.*?)\u2069”, get its certificate/,
    (hands, name) =>
      hands.add((item) => item.part === 'proof' || (item.of === name && isPart('root', 'certificate')(item))),
  ],
  [
    /Get that certificate from the TSA/,
    (hands) =>
      hands.add(
        ({ part, of }) => part === 'proof' || (part === 'certificate' && of?.endsWith('TSA') === true),
      ),
  ],
  [
    /revocation list \(CRL\) of the CA “\u2068(.*?)\u2069”/,
    (hands, name) => hands.add(({ part, of }) => part === 'crl' && of === name),
  ],
  [/Read the warning|ask the sender for another stamp/, (hands) => hands.nothing()],
];

/** These only explain. */
const remarks = [
  /If the exact time matters/,
  /This CRL (has|bears|is from)/,
  /A root certificate does not count/,
  /was set aside/,
  /The document was compared with/,
];

/** What the clerk would do about each step of the banner, in the order in which he reads them. @throws if he does not understand a line */
export async function* readBanner(banner: Banner, desk: Desk, mailbox: Mailbox): AsyncGenerator<Deed, void> {
  for (const line of linesOf(banner)) {
    if (remarks.some((words) => words.test(line.text))) continue;
    const [words, act] = deeds.find(([some]) => some.test(line.text)) ?? [];
    if (act === undefined) throw new Error(`the clerk does not understand: ${line.text}`);
    const hands = new Hands(desk, line, mailbox);
    yield { line, deliveries: hands.deliveries, desk: await act(hands, words?.exec(line.text)?.[1] ?? '') };
  }
}
